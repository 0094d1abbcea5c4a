package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.http.audit.AuditSettings.Level;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows and acknowledges a loss over HTTP. */
@Tag("slow")
class AcknowledgementApiTest {
  private static final String ABSENT_PEER = "12D3KooWFBy97T9BKz1mQ5BLoHSuroKvarQP8348Zgw1DGnh7x7c";

  @TempDir Path root;

  private static JsonNode lose(Caller owner, String title) throws Exception {
    owner.ok("POST", "/collections/Book", "{'title':'" + title + "'}");
    owner.ok("POST", "/collections/Book/truncate?force=true", "");
    return owner.ok("GET", "/p2p/account", "").at("/entries/0");
  }

  @Test
  void givenALossThatHasGrown_thenOnlyItsCurrentIdAcknowledgesItAndTheAuditLogHasThat()
      throws Exception {
    try (var node = new LoginNode(root, Level.ADMIN)) {
      Caller owner = node.owner;
      owner.ok("POST", "/schema", "type Book { title: String }");
      owner.ok(
          "POST",
          "/p2p/replicators",
          "{'Info':{'ID':'" + ABSENT_PEER + "','Addrs':[]},'Collections':['Book']}");
      String seen = lose(owner, "one").get("id").asText();
      JsonNode grown = lose(owner, "two");
      String request = "{'entries':['%s']}";

      assertThat(grown.get("docIDs")).hasSize(2);
      assertThat(owner.call("POST", "/p2p/acknowledge", request.formatted(seen)).body())
          .contains("POSITION_MISMATCH");
      owner.ok("POST", "/p2p/acknowledge", request.formatted(grown.get("id").asText()));

      assertThat(owner.ok("GET", "/p2p/account", "").get("lost").asLong()).isZero();
      assertThat(node.audit())
          .filteredOn(line ->
              line.path("path").asText().endsWith("/acknowledge") && line.path("ok").asBoolean())
          .extracting(line -> line.at("/details/entries"))
          .containsExactly(grown.get("id"));
    }
  }
}
