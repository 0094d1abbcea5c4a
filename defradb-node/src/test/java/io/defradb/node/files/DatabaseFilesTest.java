package io.defradb.node.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.InProcessCli;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that databases write by default give a new collection the types of their columns. */
@Tag("slow")
class DatabaseFilesTest {
  private static FileCommands files;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    files = new FileCommands(folder);
  }

  @AfterAll
  static void stop() {
    files.close();
  }

  /** The files are the output of PostgreSQL's COPY TO with a header, as CSV and as text. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "id,paid,at,raw,ns,tags,doc,note\n1,t,2026-01-31 12:00:00+00,\\x00ff,\"{1,2}\",\"{a,\"\"b c\"\"}\",\"{\"\"k\"\": 1}\",\"\"\"Hi\"\"\nC:\\new\"\n2,f,,,{},{},{},\"\"\n",
        "id\tpaid\tat\traw\tns\ttags\tdoc\tnote\n1\tt\t2026-01-31 12:00:00+00\t\\\\x00ff\t{1,2}\t{a,\"b c\"}\t{\"k\": 1}\t\"Hi\"\\nC:\\\\new\n2\tf\t\\N\t\\N\t{}\t{}\t{}\t\n"
      })
  void givenAFileOfPostgres_thenEachColumnHasItsType(String file) throws IOException {
    String name = files.newName();

    files.load(name, file, "--create --key id").ok();

    assertThat(files.documents(name, "id paid at raw ns tags doc note"))
        .containsExactly(
            "{'at':'2026-01-31T12:00:00Z','doc':{'k':1},'id':1,'note':'\\'Hi\\'\\nC:\\\\new','ns':[1,2],'paid':true,'raw':'00ff','tags':['a','b c']}",
            "{'at':null,'doc':{},'id':2,'note':'','ns':[],'paid':false,'raw':null,'tags':[]}");
  }

  @Test
  void givenJsonOfSqlite_thenNumbersAndTextFitBooleansAndLists() throws IOException {
    String name = files.add("id: Int @key paid: Boolean ns: [Int!]");

    files
        .load(
            name,
            "[{\"id\":1,\"paid\":1,\"ns\":\"[1,2]\"},\n{\"id\":2,\"paid\":0,\"ns\":null}]",
            "")
        .ok();

    assertThat(files.documents(name, "id paid ns"))
        .containsExactly("{'id':1,'ns':[1,2],'paid':true}", "{'id':2,'ns':null,'paid':false}");
  }

  @Test
  void givenTextsOfWhichSomeAreNumbers_thenNullIsAText() throws IOException {
    String name = files.add("title: String");

    files.load(name, "title\nAlbum\n1989\nNULL\n", "").ok();

    assertThat(files.documents(name, "title")).contains("{'title':'NULL'}");
  }

  @ParameterizedTest
  @CsvSource({"@key,name", "'',_docID"})
  void givenWritesAfterAnExport_whenItFillsANewField_thenTheyStay(String key, String id)
      throws IOException {
    String name = files.add("name: String " + key + " fax: String phone: String");
    files.load(name, "name,fax\na,1\nb,2\nc,3\n", "").ok();
    String exported = files.export(name, "--fields " + id + ",fax");
    String writes =
        "mutation { update_%1$s(filter: {name: {_eq: \"a\"}}, input: {phone: \"new\"}) { name }"
            + " delete_%1$s(filter: {name: {_eq: \"c\"}}) { name } }";
    files.cli.run(FileCommands.utf8(writes.replace("%1$s", name)), "client query --fail -").ok();

    InProcessCli.Ran ran = files.load(name, exported, "--fill --rename fax=phone");

    assertThat(files.documents(name, "name phone"))
        .containsExactly("{'name':'a','phone':'new'}", "{'name':'b','phone':'2'}");
    assertThat(FileCommands.counts(ran)).as(ran.err()).containsExactly(3, 1, 1, 0);
    assertThat(ran.error()).contains("rows that name no document", "were skipped (1)");
  }

  /** The files are in the forms of mysql --batch, MySQL Workbench, and sqlite3 -header. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "id\tn\tat\tname\n1\t5\t2026-01-31 12:00:00\tAnn\n2\tNULL\tNULL\tNULL\n",
        "id,n,at,name\n1,5,\"2026-01-31 12:00:00\",Ann\n2,NULL,NULL,NULL\n",
        "id|n|at|name\n1|5|2026-01-31 12:00:00|Ann\n2|||\n"
      })
  void givenAFileWithNulls_thenTheyDoNotMakeItsColumnsStrings(String file) throws IOException {
    String name = files.newName();

    files.load(name, file, "--create --key id").ok();

    assertThat(files.documents(name, "id n at name"))
        .containsExactly(
            "{'at':'2026-01-31T12:00:00Z','id':1,'n':5,'name':'Ann'}",
            "{'at':null,'id':2,'n':null,'name':null}");
  }

  @Test
  void givenAFileOfIntoOutfile_thenEscapedTabsAndLineBreaksStayInTheirCells() throws IOException {
    String name = files.newName();

    files
        .load(
            name,
            "1\t5\tone\\\n\\\ntwo\\\t2\n2\t\\N\tC:\\\\\n",
            "--create --key id --columns id,n,note")
        .ok();

    assertThat(files.documents(name, "id n note"))
        .containsExactly(
            "{'id':1,'n':5,'note':'one\\n\\ntwo\\t2'}", "{'id':2,'n':null,'note':'C:\\\\'}");
  }

  @Test
  void givenARenamedColumnThatTheFileLacks_thenTheImportFails() throws IOException {
    String name = files.newName();
    files.load(name, "id,buyer\n1,Ann\n", "--create --key id").ok();

    assertThat(files.load(name, "id\n1\n", "--upsert --rename customer=buyer").err())
        .contains("no column customer, which --rename or --ignore names");
  }

  @Test
  void givenTextThatOnlyResemblesTheseForms_thenItStaysText() throws IOException {
    String name = files.newName();

    files.load(name, "id,sex,name,guid\n1,f,NULL,{a1}\n2,m,Ann,{b2}\n", "--create --key id").ok();

    assertThat(files.documents(name, "sex name guid"))
        .containsExactly(
            "{'guid':'{a1}','name':'NULL','sex':'f'}", "{'guid':'{b2}','name':'Ann','sex':'m'}");
  }

  @Test
  void givenACreatedTypeWithAKey_whenARowIsDeletedTwice_thenItReturnsEachTime() throws IOException {
    String name = files.newName();
    files.load(name, "list,track\n1,7\n", "--create --key list,track").ok();
    String export = files.export(name, "--format csv");

    for (int i = 0; i < 2; i++) {
      files
          .cli
          .run(
              FileCommands.utf8("mutation { delete_" + name + " { track } }"),
              "client query --fail -")
          .ok();
      files.load(name, export, "--upsert").ok();
      files.load(name, export, "--upsert").ok();

      assertThat(files.documents(name, "track")).containsExactly("{'track':7}");
    }
  }
}
