package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.http.audit.AuditSettings.Level;
import io.defradb.node.login.LoginNode.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The audit log says who did what, when and from where, without values or secrets. */
@Tag("slow")
class AuditTrailTest {
  private static final String SDL = "type Book { title: String }";

  @TempDir Path root;

  @Test
  void givenALineThatAPowerFailureTruncated_whenStarted_thenOnlyWholeLinesRemain()
      throws Exception {
    Path file = Files.writeString(root.resolve("audit.jsonl"), "{}\n{\"time\":");

    new LoginNode(root, Level.ADMIN).close();

    assertThat(Files.readAllLines(file).get(0)).isEqualTo("{}");
    assertThat(Files.readAllLines(file).get(1)).containsOnlyOnce("{").contains("\"start\"");
  }

  @ParameterizedTest
  @CsvSource({
    "ADMIN, start admin rights rights denied login-failed denied admin",
    "WRITE, start admin rights rights write write denied login-failed denied admin",
    "READ, start admin rights rights write write read read denied login-failed denied admin"
  })
  void givenALevel_thenItsEventsAreRecordedWithoutValuesAndSecrets(Level level, String events)
      throws Exception {
    try (var node = new LoginNode(root, level)) {
      node.owner.ok("POST", "/schema", SDL);
      node.owner.ok("PUT", "/roles/clerk", "{'read':['Book'],'write':['Book']}");
      Caller shop = node.login(Kind.API_KEY, "shop", "clerk");
      String key = shop.token().get();
      shop.ok("POST", "/collections/Book", "{'title':'private'}");
      shop.graphql("mutation{update_Book(input:{title:'private too'}){title}}");
      shop.graphql("{Book(filter:{title:{_eq:'private'}}){title}}");
      shop.call("GET", "/graphql?query=%7Bprivate%7D", "");
      shop.call("POST", "/schema", SDL);
      shop.withToken(key + "0").call("GET", "/collections", "");
      node.anonymous.call("DELETE", "/api-keys/" + key, "");
      node.owner.call("DELETE", "/collections?name=Book", "");

      List<JsonNode> lines = node.audit();

      assertThat(lines)
          .extracting(line -> line.get("event").asText())
          .containsExactly(events.split(" "));
      assertThat(Files.readString(node.auditFile))
          .doesNotContain("private", key.substring(23), node.owner.token().get());
      assertThat(lines.get(1).at("/details/types").asText()).isEqualTo("Book");
      ObjectNode creation = lines.get(3).deepCopy();
      assertThat(Instant.parse(creation.remove("time").asText())).isBefore(Instant.now());
      assertThat(creation.toString().replace('"', '\''))
          .isEqualTo(
              "{'event':'rights','user':'"
                  + node.owner.did()
                  + "','login':'token','address':'127.0.0.1','method':'POST',"
                  + "'path':'/api/v0/api-keys','details':{'id':'"
                  + key.substring(6, 22)
                  + "','name':'shop','principal':'did:apikey:shop','roles':'clerk'},'status':200,'ok':true}");
      assertThat(lines)
          .filteredOn(line -> line.get("event").asText().equals("write"))
          .allSatisfy(line ->
              assertThat(line.toString()).contains("did:apikey:shop", "\"written\":[\"Book\"]"));
      assertThat(lines.get(lines.size() - 1).get("ok").asBoolean())
          .as("the drop of a collection with documents")
          .isFalse();
    }
  }

  @Test
  void givenRequestsThatHideWhatTheyDo_thenTheirLinesShowIt() throws Exception {
    try (var node = new LoginNode(root, Level.READ)) {
      node.owner.ok("POST", "/schema", SDL);
      node.owner.graphql("{commits{delta}}");
      node.owner.ok("GET", "/changes?include=after", "");
      node.owner.call(
          "PATCH", "/collections", "[{'op':'replace','path':'/x/Name','value':'private'}]");
      node.owner.call("DELETE", "/collections?name=Book", "{'name':'Scratch'}");
      int padded = node.owner.status("PUT", "/roles/all", "{'read':['*']}" + " ".repeat(1 << 20));
      assertThatThrownBy(() -> node.withForeignCertificate("ann").status("GET", "/collections", ""))
          .isInstanceOf(IOException.class);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> Files.readString(node.auditFile).contains("login-failed"));

      List<JsonNode> lines = node.audit();
      assertThat(lines.subList(2, 4))
          .allMatch(line -> line.path("read").toString().equals("[\"*\"]"));
      assertThat(lines.get(4).get("details").toString())
          .isEqualTo("{\"operations\":\"replace /x/Name\"}");
      assertThat(lines.get(5).at("/details/name").asText()).isEqualTo("Book,Scratch");
      assertThat(padded).isGreaterThanOrEqualTo(400);
      assertThat(lines.get(7).get("reason").asText()).contains("client certificate");
    }
  }

  @Test
  void givenARenamedOrUnwritableFile_thenANewOneBeginsAndNothingRunsUnrecorded() throws Exception {
    try (var node = new LoginNode(root, Level.ADMIN)) {
      Files.move(node.auditFile, root.resolve("audit.1"));
      node.owner.ok("POST", "/schema", SDL);
      assertThat(node.audit()).hasSize(1);

      Files.delete(node.auditFile);
      Files.createDirectory(node.auditFile);
      node.owner.ok("PUT", "/roles/first", "{}"); // its record goes to the node's log

      assertThat(node.owner.call("PUT", "/roles/second", "{}").body())
          .contains("the audit log cannot be written");
      Files.delete(node.auditFile);
      assertThat(node.owner.ok("GET", "/roles", "").findValuesAsText("name"))
          .containsExactly("first");
      assertThat(node.audit().get(0).toString()).contains("\"event\":\"resumed\",\"lost\":1");

      node.node.close();
      Files.delete(node.auditFile);
      Files.createDirectory(node.auditFile);
      assertThatThrownBy(() -> node.start(Level.ADMIN))
          .hasMessageContaining("cannot write the audit log");
    }
  }

  @Test
  void givenAFloodOfRejectedRequests_thenTheLogStaysSmallAndSaysSo() throws Exception {
    try (var node = new LoginNode(root, Level.ADMIN)) {
      for (int i = 0; i < 100; i++) {
        node.anonymous.call("GET", "/collections", "");
      }

      assertThat(node.audit()).hasSize(1 + 60 + 1).last().asString().contains("rejections-omitted");
    }
  }
}
