package io.defradb.node.backup;

import static io.defradb.node.testing.BackedUpNode.ask;
import static io.defradb.node.testing.StaffNode.COLLEAGUE;
import static io.defradb.node.testing.StaffNode.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.InProcessCli;
import io.defradb.identity.FileKeyring;
import io.defradb.identity.Identity;
import io.defradb.identity.Keyring;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.StaffNode;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exports that pass through the command line, and carry their types to an empty node. */
@Tag("slow")
class StreamedExportTest {
  private static final String IMPORT = "client backup import -";

  @TempDir Path folder;

  private DefraNode start(String name) throws IOException {
    return DefraNode.start(
        TestNodes.protecting(TestNodes.inMemory(Files.createDirectories(folder.resolve(name)))));
  }

  private InProcessCli cli(DefraNode node) {
    return BackedUpNode.cli(folder, node);
  }

  private static String call(DefraNode node, String method, String path, String body)
      throws Exception {
    return TestNodes.sendRequest(node, method, "/api/v0" + path, body).body();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " --pretty", " --history"})
  void givenTypesThatGrewInSteps_whenPipedToAnEmptyNode_thenItHasTypesAndDocuments(String flag)
      throws Exception {
    try (DefraNode from = start("from");
        DefraNode to = start("to")) {
      call(
          from,
          "POST",
          "/schema",
          "type Author { name: String @index books: [Book] } type Book { text: String price: Float @default(float: 0.1) author: Author }");
      call(from, "POST", "/schema", "extend type Book { year: Int cost: String @decimal }");
      String author =
          ask(from, "mutation{create_Author(input:{name:'Ann'}){_docID}}")
              .replaceAll("(?s).*(bae-[\\w-]+).*", "$1");
      String text =
          IntStream.range(0, 300_000).mapToObj(Integer::toString).collect(Collectors.joining());
      ask(
          from,
          "mutation{create_Book(input:{author:'"
              + author
              + "',cost:8.750,text:'"
              + text
              + "'}){year}}");

      byte[] export = cli(from).run("client backup export -" + flag).ok().out();
      assertThat(cli(to).run(Arrays.copyOf(export, export.length - 9), IMPORT).error())
          .containsAnyOf("EOF", "not a complete");
      assertThat(call(to, "GET", "/collections/Author", "")).doesNotContain("bae-");
      cli(to).run(export, IMPORT).ok();

      String query = "{Author{_docID name books{_docID text price year}}}";
      assertThat(ask(to, query).equals(ask(from, query))).isTrue();
      assertThat(ask(to, query).contains(text)).isTrue();
      assertThat(ask(to, "{_sum(Book:{field:cost})}")).contains("8.750");
      assertThat(call(to, "GET", "/schema", "")).isEqualTo(call(from, "GET", "/schema", ""));
      assertThat(call(to, "GET", "/collections/Author/indexes", "")).contains("\"name\"");
    }
  }

  @Test
  void givenFilesOfTheNode_thenValuesHaveTypesOnRequestAndExistingTypesStay() throws Exception {
    try (DefraNode from = start("from");
        DefraNode to = start("to")) {
      call(
          from,
          "POST",
          "/schema",
          "type A { n: Int } type B { n: Int } type C { d: D } type D { n: Int }");
      call(from, "POST", "/collections/A", "{\"n\":1}");
      call(to, "POST", "/schema", "type A { n: Int more: Int } type D { other: Int }");
      Path file = folder.resolve("file.json");

      cli(from).run("client backup export --values-only -c A,B " + file).ok();
      assertThat(file).content().doesNotContain("@types");
      cli(from).run("client backup export --values-only -c A,B --types " + file).ok();
      cli(to).run("client backup import " + file).ok();
      cli(from).run("client backup export -c C --types " + file).ok();

      assertThat(cli(to).run("client backup import " + file).error())
          .contains("cannot add the file's types C", "a related type differs");
      assertThat(ask(to, "{A{n more} B{n} D{other}}")).contains("'n':1");
    }
  }

  @Test
  void givenTheNodesOwnHistory_whenImported_thenOnlyTheNodeRestoresTheOwners() throws Exception {
    try (var staff = new StaffNode(TestNodes.onDisk(folder.resolve("node")));
        DefraNode own =
            DefraNode.start(TestNodes.protecting(TestNodes.onDisk(folder.resolve("own"))));
        DefraNode other = start("other")) {
      staff.addSchema("type Employee LINK { name: String salary: Int SECRET }");
      staff.relate(
          "POST", staff.create("Employee", "name:'shared',salary:1"), "colleague", COLLEAGUE.did());
      staff.create("Employee", "name:'diary',salary:2");
      Person.NOBODY.graphql(staff.node, "mutation{create_Employee(input:{name:'open'}){name}}");
      byte[] export =
          cli(staff.node).run("client backup export --history - -i " + key("node")).ok().out();

      assertThat(cli(own).run(export, IMPORT).error()).contains("cannot add the file's types");
      cli(own).run(export, IMPORT + " -i " + key("own")).ok();
      assertThat(cli(other).run(export, IMPORT + " --partial -i " + COLLEAGUE.key()).ok().err())
          .contains("get the importing identity as their owner");

      String request = "{Employee(order:{name:ASC}){name salary}}";
      for (Person person : List.of(OWNER, COLLEAGUE, Person.NOBODY)) {
        assertThat(person.graphql(own, request)).isEqualTo(person.graphql(staff.node, request));
      }
      assertThat(OWNER.graphql(own, request)).contains("diary");
      assertThat(OWNER.graphql(other, request)).contains("[]");
    }
  }

  private String key(String root) {
    var keyring =
        new FileKeyring(folder.resolve(root).resolve("keys"), TestNodes.SECRET, new SecureRandom());
    return Identity.fromStored(keyring.get(Keyring.NODE_IDENTITY_KEY).orElseThrow())
        .privateKey()
        .raw()
        .toHex();
  }

  @Test
  void givenAnUpload_thenOnlyItsCallerContinuesItAtItsEnd() throws Exception {
    try (DefraNode node = start("node")) {
      assertThat(call(node, "POST", "/backup/upload?id=a", "ew==")).isEmpty();

      assertThat(
              OWNER.sendRequest(node, "POST", "/api/v0/backup/import", "{\"upload\":\"a\"}").body())
          .contains("the upload is unknown");
      assertThat(call(node, "POST", "/backup/upload?id=a&offset=2", "fQ=="))
          .contains("does not continue");
      assertThat(call(node, "POST", "/backup/upload?id=a&offset=1", "fQ=="))
          .contains("the upload is unknown");
      assertThat(cli(node).run(IMPORT).error()).contains("standard input is empty");
    }
  }
}
