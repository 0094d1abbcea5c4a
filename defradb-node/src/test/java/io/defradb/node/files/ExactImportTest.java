package io.defradb.node.files;

import static io.defradb.node.files.FileCommands.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An import stores the values of a file as they are, or stops before it stores anything. */
@Tag("slow")
class ExactImportTest {
  private static final String FIELDS = "n: Int @key s: String";

  private static FileCommands files;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    files = new FileCommands(folder);
  }

  @AfterAll
  static void stop() {
    files.close();
  }

  @Test
  void givenBlanksAroundCells_whenImported_thenTextKeepsThem() throws IOException {
    for (String name : List.of(files.add(FIELDS), files.newName())) {
      files.load(name, "n,s\n 1,    return x\n2 , \n3,end \n", "--create").ok();
      assertThat(files.documents(name, "n s"))
          .containsExactly("{'n':1,'s':'    return x'}", "{'n':2,'s':' '}", "{'n':3,'s':'end '}");
    }
    String single = files.add("s: String");
    files.load(single, "s\na\n \n", "").ok();
    assertThat(files.documents(single, "s")).containsExactly("{'s':' '}", "{'s':'a'}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          n, s/1, a        | --trim              | ` a`    | a
          n,s/1,'-x        | --unescape-formulas | '-x     | -x
          n\ts/1\tC:\\\\x  | --null \\N          | C:\\\\x | C:\\x
          """)
  void givenACellWithTwoMeanings_whenImported_thenAFlagMustChoose(
      String lines, String flag, String kept, String converted) throws IOException {
    String name = files.add(FIELDS);
    String file = lines.replace('/', '\n');

    assertThat(files.load(name, file, "").error())
        .contains("line 2", flag.split(" ")[0], "--verbatim");
    assertThat(files.documents(name, "s")).isEmpty();

    files.load(name, file, "--verbatim").ok();
    assertThat(text(name)).isEqualTo(kept);
    files.load(name, file, "--upsert " + flag).ok();
    assertThat(text(name)).isEqualTo(converted);
  }

  private static String text(String name) throws IOException {
    return files.cli.run("client export -c " + name).json().path("s").asText();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.csv", "a.tsv"})
  void givenTextLikeTheNullsOfDatabases_whenExportedAndImported_thenItStaysText(String file)
      throws IOException {
    String source = files.add(FIELDS);
    String copy = files.add(FIELDS);
    String texts =
        "[{'n':1,'s':'NULL'},{'n':2,'s':'\\\\N'},{'n':3,'s':'C:\\\\new'},{'n':4,'s':'5'}]";
    files.load(source, texts.replace('\'', '"'), "").ok();

    files.export(source, file);
    files.cli.run("client import -c " + copy + " " + file).ok();

    assertThat(files.documents(copy, "n s")).isEqualTo(files.documents(source, "n s"));
  }

  @Test
  void givenNullOnlyAmongTextBetweenTabs_whenImported_thenItStaysText() throws IOException {
    String name = files.add(FIELDS);
    files.load(name, "n\ts\n1\tNULL\n2\tAnn\n", "").ok();
    assertThat(files.documents(name, "s")).containsExactly("{'s':'Ann'}", "{'s':'NULL'}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"n/a 9 100", "9 100 n/a", "9 n/a n/a n/a", "9,5 n/a 100,5", "2026-01-31 n/a"})
  void givenAWordAmongNumbersOrDates_whenTheTypeIsInferred_thenItStopsInAnyRow(String cells) {
    String name = files.newName();
    String file = "s;v\na;" + cells.replace(" ", "\na;");

    assertThat(files.load(name, file, "--create").error())
        .contains("v has \"n/a\"", "--null", "--types");
    assertThat(files.load(name, file, "--create --null n/a").ok().err())
        .doesNotContain("v: String\n");
  }

  @ParameterizedTest
  @CsvSource({"Int,00420", "Int,+4655501", "Int,12E3", "Int,555 123", "String @decimal,007"})
  void givenACode_whenItsFieldIsForNumbers_thenAFlagMustAllowIt(String type, String cell)
      throws IOException {
    String name = files.add("s: String v: " + type);
    String file = "s,v\na," + cell;

    assertThat(files.load(name, file, "").error())
        .contains(cell + "\" in line 2", "--codes-as-numbers");
    assertThat(files.documents(name, "v")).isEmpty();
    files.load(name, file, "--codes-as-numbers").ok();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --ignore S                 | no column S
          --rename text=s            | no column text
          --rename s=                | COLUMN=FIELD
          --rename s=s,s=n           | names s twice
          --create --key s           | exists with other types or another key
          --create --types n:String  | exists with other types or another key
          """)
  void givenAFlagThatWouldHaveNoEffect_whenImported_thenNothingIsStored(String flags, String error)
      throws IOException {
    String name = files.add(FIELDS);

    assertThat(files.load(name, "n,s\n1,a\n", flags).error()).contains(error);

    assertThat(files.documents(name, "n")).isEmpty();
    files.load(name, "n,s\n1,a\n", "--create --key n --types n:Int").ok();
  }

  @Test
  void givenANegativeInBracketsAmongIntegers_whenTheTypeIsInferred_thenAFlagMustChoose()
      throws IOException {
    String name = files.newName();
    String file = "v\n1\n20\n(3)\n";
    String flags = "--types v:Int --codes-as-numbers";

    assertThat(files.load(name, file, "--create").error()).contains("line 4", flags);

    files.load(name, file, "--create " + flags).ok();
    assertThat(files.documents(name, "v")).containsExactly("{'v':-3}", "{'v':1}", "{'v':20}");
  }

  @Test
  void givenDocIds_whenTheTypeIsCreated_thenTheirColumnIsNotDroppedUnasked() {
    String name = files.newName();
    assertThat(files.load(name, "_docID,s\nbae-1,a\n", "--create").error())
        .contains("--ignore _docID");
    files.load(name, "_docID,s\nbae-1,a\n", "--create --ignore _docID").ok();
  }

  @Test
  void givenARejectedFormula_whenItsRowIsCorrected_thenItNeedsNoFlag() throws IOException {
    String name = files.add(FIELDS);
    files.load(name, "n,s,other\nx,=1+1,z\n", "--ignore other").error();
    String rejects = Files.readString(files.folder.resolve(name + ".rejects.csv"));
    assertThat(rejects).contains(",'=1+1");

    files.load(name, rejects.replace(",x,", ",1,"), "--ignore other").ok();

    assertThat(text(name)).isEqualTo("=1+1");
  }

  @Test
  void givenALargeInputWithAStoredKey_whenCreated_thenItFailsAsASmallOneDoes() throws IOException {
    String name = files.add(FIELDS);
    String command = "client collection create - --name " + name;
    files.cli.run(utf8("{\"n\":1,\"s\":\"old\"}"), command).ok();

    for (int count : List.of(2, 30_001)) {
      byte[] input = utf8("{\"n\":1,\"s\":\"new\"}\n".repeat(count));
      files.cli.run(input, command).error();
      files.cli.run(input, command + " --skip-existing").error();
    }

    files.cli.run(utf8("{\"n\":1,\"s\":\"old\"}"), command + " --skip-existing").ok();
    assertThat(text(name)).isEqualTo("old");
  }
}
