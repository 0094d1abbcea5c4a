package io.defradb.node.peers;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.TestNodes;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Complete nodes connected over sockets. */
@Tag("slow")
class ReplicationTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String SCHEMA =
      "type User { name: String points: Int @crdt(type: pncounter) }";

  @TempDir Path root;

  private DefraNode start(String name) throws Exception {
    DefraNode node = DefraNode.start(TestNodes.networked(root.resolve(name), List.of()));
    sendRequest(node, "POST", "/api/v0/schema", SCHEMA);
    return node;
  }

  private static JsonNode info(DefraNode node) throws Exception {
    return new ObjectMapper().readTree(sendRequest(node, "GET", "/api/v0/p2p/info", "").body());
  }

  private static String users(DefraNode node) throws Exception {
    return graphql(node, "query { User(order: {name: ASC}) { _docID name points } }");
  }

  private static void create(DefraNode node, String name) throws Exception {
    graphql(
        node,
        "mutation { create_User(input: {name: \\\"" + name + "\\\", points: 1}) { _docID } }");
  }

  private static void changeAll(DefraNode node) throws Exception {
    graphql(node, "mutation { update_User(input: {points: 1}) { _docID } }");
  }

  private static void setReplicator(DefraNode from, DefraNode to) throws Exception {
    var answer =
        sendRequest(
            from,
            "POST",
            "/api/v0/p2p/replicators",
            "{\"Info\":" + info(to) + ",\"Collections\":[\"User\"]}");
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
  }

  private static void awaitEqual(DefraNode one, DefraNode two) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(users(one)).isEqualTo(users(two)));
  }

  @Test
  void givenAReplicator_whenEitherNodeStartsAgain_thenNothingIsMissing() throws Exception {
    DefraNode source = start("source");
    for (int i = 0; i < 130; i++) {
      create(source, "u" + i);
    }
    try (DefraNode target = start("target")) {
      setReplicator(source, target);
      awaitEqual(source, target);
      changeAll(source);
      awaitEqual(source, target);
    }
    create(source, "while away");
    source.close();
    try (DefraNode target = start("target");
        DefraNode again = start("source")) {
      assertThat(users(again)).contains("while away");
      setReplicator(again, target); // it listens on another port now
      awaitEqual(again, target);
      var status = sendRequest(again, "GET", "/api/v0/p2p/status", "").body();
      await()
          .atMost(PATIENCE)
          .until(() ->
              new ObjectMapper()
                      .readTree(sendRequest(again, "GET", "/api/v0/p2p/status", "").body())
                      .get(0)
                      .get("Lag")
                      .asLong()
                  == 0);
      assertThat(status).contains("\"OwedDocuments\"");
    }
  }

  /** Once the subscription request has returned, not even the next write is missed. */
  @Test
  void givenAFollowedCollection_whenAConnectedNodeWrites_thenItArrives() throws Exception {
    try (DefraNode reader = start("reader")) {
      JsonNode info = info(reader);
      String address = info.get("Addrs").get(0).asText() + "/p2p/" + info.get("ID").asText();
      sendRequest(reader, "POST", "/api/v0/p2p/collections", "[\"User\"]");
      try (DefraNode writer =
          DefraNode.start(TestNodes.networked(root.resolve("writer"), List.of(address)))) {
        sendRequest(writer, "POST", "/api/v0/schema", SCHEMA);
        await()
            .atMost(PATIENCE)
            .untilAsserted(() -> {
              changeOrCreate(writer);
              assertThat(users(reader)).contains("gossip");
            });
        awaitEqual(writer, reader);
        sendRequest(reader, "DELETE", "/api/v0/p2p/collections", "[\"User\"]");
        sendRequest(reader, "POST", "/api/v0/p2p/collections", "[\"User\"]");
        create(writer, "at once");
        awaitEqual(writer, reader);
      }
    }
  }

  @Test
  void givenAFollowedCollection_whenTheNodeStartsAgain_thenItFollowsIt() throws Exception {
    try (DefraNode writer = start("writer")) {
      JsonNode info = info(writer);
      String address = info.get("Addrs").get(0).asText() + "/p2p/" + info.get("ID").asText();
      NodeConfig reader = TestNodes.networked(root.resolve("reader"), List.of(address));
      try (DefraNode first = DefraNode.start(reader)) {
        sendRequest(first, "POST", "/api/v0/schema", SCHEMA);
        sendRequest(first, "POST", "/api/v0/p2p/collections", "[\"User\"]");
      }
      try (DefraNode again = DefraNode.start(reader)) {
        assertThat(sendRequest(again, "GET", "/api/v0/p2p/collections", "").body())
            .contains("User");
        await()
            .atMost(PATIENCE)
            .untilAsserted(() -> {
              changeOrCreate(writer);
              assertThat(users(again)).contains("gossip");
            });
        awaitEqual(writer, again);
      }
    }
  }

  /**
   * Changes a document. Gossip is best effort: a change before the reader's topics are known
   * reaches no peer.
   */
  private static void changeOrCreate(DefraNode writer) throws Exception {
    if (users(writer).contains("gossip")) {
      changeAll(writer);
    } else {
      create(writer, "gossip");
    }
  }

  @Test
  void givenADocumentElsewhere_whenSynced_thenItIsHere() throws Exception {
    try (DefraNode owner = start("owner");
        DefraNode requester = start("requester")) {
      create(owner, "pulled");
      setReplicator(requester, owner); // connects the two nodes
      String docId = new ObjectMapper().readTree(users(owner)).at("/data/User/0/_docID").asText();
      create(requester, "connects");
      awaitContains(owner, "connects");
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            var answer =
                sendRequest(
                    requester,
                    "POST",
                    "/api/v0/p2p/documents/sync",
                    "{\"collectionName\":\"User\",\"docIDs\":[\""
                        + docId
                        + "\"],\"timeout\":\"2s\"}");
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
          });
      awaitContains(requester, "pulled");
    }
  }

  private static void awaitContains(DefraNode node, String text) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(users(node)).contains(text));
  }

  /** Uses only an address, of a node that is not connected. The metrics page shows the result. */
  @Test
  void givenAnAddressWithoutAPeerId_whenSet_thenItReplicatesAndTheMetricsShowHowFar()
      throws Exception {
    try (DefraNode source = start("source");
        DefraNode target = start("target")) {
      create(source, "measured");
      String address = info(target).get("Addrs").get(0).asText().replaceAll("/p2p/.*", "");
      var answer =
          sendRequest(
              source,
              "POST",
              "/api/v0/p2p/replicators",
              "{\"Info\":{\"ID\":\"\",\"Addrs\":[\""
                  + address
                  + "\"]},\"Collections\":[\"User\"]}");
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
      awaitEqual(source, target);
      String peer = "{peer=\"" + info(target).get("ID").asText() + "\"}";
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(sendRequest(source, "GET", "/metrics", "").body())
                  .contains("defradb_replicator_lag" + peer + " 0.0")
                  .contains("defradb_replicator_owed" + peer + " 0.0")
                  .contains("defradb_replicator_connected" + peer + " 1.0")
                  .containsPattern("defradb_replicator_last_success_seconds\\{.*} 1")
                  .contains("defradb_peer_connections 1.0")
                  .contains("defradb_gossip_dropped_total{reason=\"unsent\"} 0.0")
                  .contains("# HELP defradb_log_seq Latest sequence number of the log")
                  .doesNotContainPattern("# HELP \\S+ *\\R"));
    }
  }

  /**
   * The target's address is stored with the replicator, so it does not matter whether the target is
   * running.
   */
  @Test
  void givenAReplicatorOfAPeerThatIsGone_whenDeletedByItsBareAddress_thenItIsRemoved()
      throws Exception {
    try (DefraNode source = start("source")) {
      String address;
      try (DefraNode target = start("target")) {
        setReplicator(source, target);
        address = info(target).get("Addrs").get(0).asText().replaceAll("/p2p/.*", "");
      }
      assertThat(sendRequest(source, "GET", "/api/v0/p2p/replicators", "").body())
          .contains(address);
      var answer =
          sendRequest(
              source,
              "DELETE",
              "/api/v0/p2p/replicators",
              "{\"Info\":{\"ID\":\"\",\"Addrs\":[\"" + address + "\"]},\"Collections\":[]}");
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
      assertThat(sendRequest(source, "GET", "/api/v0/p2p/replicators", "").body().strip())
          .isEqualTo("[]");
    }
  }

  /** The commits are still in the target's log and are applied again. */
  @Test
  void givenACollectionThatWasRemovedAndAddedAgain_whenPushedAgain_thenItsDocumentsComeBack()
      throws Exception {
    try (DefraNode source = start("source");
        DefraNode target = start("target")) {
      create(source, "a");
      create(source, "b");
      changeAll(source);
      changeAll(source);
      setReplicator(source, target);
      awaitEqual(source, target);

      assertThat(removeUsers(target).statusCode()).isEqualTo(200);
      sendRequest(target, "POST", "/api/v0/schema", SCHEMA);
      assertThat(users(target)).isEqualTo("{\"data\":{\"User\":[]}}");
      create(target, "a");
      String info = "{\"Info\":" + info(target) + ",\"Collections\":[]}";
      sendRequest(source, "DELETE", "/api/v0/p2p/replicators", info);
      setReplicator(source, target);
      changeAll(source);

      await().atMost(PATIENCE).untilAsserted(() -> assertThat(users(target)).contains("\"b\""));
      setReplicator(target, source); // which lacks the new collection's first commit
      awaitEqual(source, target);
    }
  }

  @Test
  void givenPeersOfACollection_whenItIsRemoved_thenTheyAreNoLongerContacted() throws Exception {
    try (DefraNode source = start("source");
        DefraNode target = start("target")) {
      sendRequest(source, "POST", "/api/v0/p2p/collections", "[\"User\"]");
      setReplicator(source, target);

      assertThat(removeUsers(source).statusCode()).isEqualTo(200);

      for (String what : List.of("replicators", "collections")) {
        assertThat(sendRequest(source, "GET", "/api/v0/p2p/" + what, "").body().strip())
            .isEqualTo("[]");
      }
    }
  }

  @Test
  void givenAPeerThatLacksAField_thenStatusAndMetricsNameItAndADropWarns() throws Exception {
    try (DefraNode source = start("source");
        DefraNode target = start("target")) {
      sendRequest(source, "POST", "/api/v0/schema", "extend type User { city: String }");
      graphql(source, "mutation { create_User(input: {city: \\\"Oslo\\\"}) { _docID } }");
      setReplicator(source, target);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(sendRequest(source, "GET", "/api/v0/p2p/status", "").body())
                  .contains(
                      "\"Lag\":1,",
                      "\"Cause\":\"missing_field\",\"Collection\":\"User\",\"DocID\":\"bae-"));
      assertThat(sendRequest(source, "GET", "/metrics", "").body())
          .containsPattern(
              "defradb_replicator_problems\\{cause=\"missing_field\",collection=\"User\",field=\"city\",.*} 1");
      assertThat(sendRequest(target, "GET", "/metrics", "").body())
          .contains("defradb_peer_problems_total{cause=\"missing_field\"} 1");

      assertThat(removeUsers(source).body())
          .contains("no longer pushes User", "The changes of User that it lacks are discarded");
    }
  }

  private static HttpResponse<String> removeUsers(DefraNode node) throws Exception {
    return sendRequest(node, "DELETE", "/api/v0/collections?name=User&force=true", "");
  }
}
