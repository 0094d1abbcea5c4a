package io.defradb.node.access;

import static io.defradb.node.testing.StaffNode.COLLEAGUE;
import static io.defradb.node.testing.StaffNode.JSON;
import static io.defradb.node.testing.StaffNode.OWNER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.NodeAccess;
import io.defradb.acp.StaffPolicy;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Proves that the marker of a protected document is shown only to the document's readers. */
@Tag("slow")
class EvictedDocumentAccessTest {
  private static final String EVICTED = "/changes/evicted?collection=Employee";

  @TempDir Path root;

  @Test
  void givenAnEvictedProtectedDocument_whenListedOrLookedUp_thenOthersLearnNothing()
      throws Exception {
    try (DefraNode edge = start("edge");
        DefraNode keeper = start("keeper")) {
      JsonNode peer = call(OWNER, keeper, "GET", "/p2p/info", "");
      call(OWNER, edge, "POST", "/p2p/replicators", "{'Info':" + peer + ",'Trusted':true}");
      String created = OWNER.graphql(edge, "mutation{create_Employee(input:{name:'Cy'}){_docID}}");
      String docId = JSON.readTree(created).findValue("_docID").asText();
      String policy = "{'evictAfter':'1s','keepers':[" + peer + "]}";
      call(OWNER, edge, "PUT", "/retention/Employee", policy);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !OWNER.graphql(edge, "{Employee{name}}").contains("Cy"));

      JsonNode page = call(OWNER, edge, "GET", EVICTED, "");
      assertThat(page.get("docIDs")).extracting(JsonNode::asText).containsExactly(docId);
      JsonNode end = call(OWNER, edge, "GET", EVICTED + "&from=" + page.get("next").asText(), "");
      assertThat(end).hasToString("{\"docIDs\":[],\"next\":\"\"}");
      assertThat(call(COLLEAGUE, edge, "GET", EVICTED, "")).isEqualTo(end);

      String named = "{'collection':'Employee','docIDs':['" + docId + "','bae-none']}";
      assertThat(call(OWNER, edge, "POST", "/changes/lookup", named).findValuesAsText("state"))
          .containsExactly("evicted", "unknown");
      JsonNode found = call(COLLEAGUE, edge, "POST", "/changes/lookup", named).get("documents");
      assertThat(found.get(0)).isEqualTo(found.get(1));
    }
  }

  /** Starts a node that the owner administers, and whose documents only their policy protects. */
  private DefraNode start(String name) throws Exception {
    NodeConfig open = TestNodes.networked(root.resolve(name), List.of());
    var acp =
        new NodeConfig.Acp(
            true,
            "local",
            OWNER.identity(),
            NodeAccess.Scope.NODE,
            NodeConfig.SourceHub.DEFAULT,
            false);
    DefraNode node =
        DefraNode.start(
            new NodeConfig(
                open.rootDirectory(),
                open.api(),
                open.store(),
                open.keys(),
                open.net(),
                acp,
                5,
                true,
                null));
    JsonNode policy = call(OWNER, node, "POST", "/acp/document/policy", StaffPolicy.POLICY);
    String link = StaffPolicy.LINK.replace("POLICY", policy.get("PolicyID").asText());
    call(OWNER, node, "POST", "/schema", "type Employee " + link + " { name: String }");
    return node;
  }

  private static JsonNode call(
      Person person, DefraNode node, String method, String path, String body) throws Exception {
    HttpResponse<String> response =
        person.sendRequest(node, method, "/api/v0" + path, body.replace('\'', '"'));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }
}
