package io.defradb.node.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.crypto.KeyType;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Protected documents on several nodes. They are served to peers whose identity may read them. */
@Tag("slow")
class ProtectedReplicationTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String POLICY =
      "{\"name\":\"p\",\"resources\":{\"user\":{\"permissions\":{\"read\":{\"expr\":\"owner +"
          + " reader\"},"
          + "\"update\":{\"expr\":\"owner\"},\"delete\":{\"expr\":\"owner\"}},\"relations\":{"
          + "\"owner\":{\"types\":[\"actor\"]},\"reader\":{\"types\":[\"actor\"]}}}}}";

  @TempDir Path root;
  private final Person ann = Person.make(KeyType.SECP256K1);

  private DefraNode start(String name, List<String> peers) throws Exception {
    DefraNode node =
        DefraNode.start(TestNodes.protecting(TestNodes.networked(root.resolve(name), peers)));
    String answer = ann.sendRequest(node, "POST", "/api/v0/acp/document/policy", POLICY).body();
    String sdl =
        "type User @policy(id: \""
            + JSON.readTree(answer).get("PolicyID").asText()
            + "\", resource: \"user\") {name: String}";
    assertThat(ann.sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
    return node;
  }

  private JsonNode get(DefraNode node, String path) throws Exception {
    return JSON.readTree(ann.sendRequest(node, "GET", path, "").body());
  }

  private String address(DefraNode node) throws Exception {
    JsonNode info = get(node, "/api/v0/p2p/info");
    return info.get("Addrs").get(0).asText() + "/p2p/" + info.get("ID").asText();
  }

  private String names(DefraNode node) throws Exception {
    return ann.graphql(node, "query{User(order:{name:ASC}){name}}");
  }

  private void update(DefraNode node, String docId, String name) throws Exception {
    String answer =
        ann.graphql(
            node,
            "mutation{update_User(docID:'" + docId + "',input:{name:'" + name + "'}){_docID}}");
    assertThat(answer).contains(docId);
  }

  private String create(DefraNode node, Person person, String name) throws Exception {
    String answer =
        person.graphql(node, "mutation{create_User(input:{name:'" + name + "'}){_docID}}");
    return JSON.readTree(answer).at("/data/create_User/0/_docID").asText();
  }

  @Test
  void givenAFollower_whenItIsMadeAReader_thenItGetsTheDocumentAndNotBefore() throws Exception {
    try (DefraNode follower = start("follower", List.of())) {
      ann.sendRequest(follower, "POST", "/api/v0/p2p/collections", "[\"User\"]");
      try (DefraNode owner = start("owner", List.of(address(follower)))) {
        String secret = create(owner, ann, "secret");
        String open = create(owner, Person.NOBODY, "open");
        await()
            .atMost(PATIENCE)
            .untilAsserted(() -> {
              update(owner, open, "open");
              assertThat(names(follower)).contains("open");
            });
        update(owner, secret, "secret2");
        update(owner, open, "opened"); // announced after it, so the earlier request was rejected
        await().atMost(PATIENCE).until(() -> names(follower).contains("opened"));
        assertThat(names(follower)).doesNotContain("secret");

        relate(owner, secret, "reader", follower);
        await().atMost(PATIENCE).until(() -> names(follower).contains("secret2"));
      }
    }
  }

  private void push(DefraNode from, DefraNode to, String members) throws Exception {
    String body =
        "{\"Info\":" + get(to, "/api/v0/p2p/info") + ",\"Collections\":[\"User\"]" + members + "}";
    assertThat(ann.sendRequest(from, "POST", "/api/v0/p2p/replicators", body).statusCode())
        .isEqualTo(200);
  }

  @Test
  void givenAReplicator_whenItsTargetIsAStranger_thenItGetsProtectedDocumentsOnceItIsTrusted()
      throws Exception {
    try (DefraNode source = start("source", List.of());
        DefraNode target = start("target", List.of())) {
      create(source, ann, "secret");
      push(source, target, "");
      create(source, Person.NOBODY, "open");
      await().atMost(PATIENCE).until(() -> names(target).contains("open"));
      assertThat(names(target)).doesNotContain("secret");
      assertThat(get(source, "/api/v0/p2p/replicators").get(0).has("Trusted")).isFalse();

      push(source, target, ",\"Trusted\":true");
      await().atMost(PATIENCE).until(() -> names(target).contains("secret"));
      assertThat(Person.NOBODY.graphql(target, "query{User{name}}"))
          .contains("open")
          .doesNotContain("secret");
      assertThat(get(source, "/api/v0/p2p/replicators").get(0).get("Trusted").asBoolean()).isTrue();
    }
  }

  /**
   * The target's identity determines access, whether or not it has access control enabled itself.
   */
  @Test
  void givenATargetWithoutAccessControl_whenItIsMadeAReader_thenItIsPushedTheDocument()
      throws Exception {
    try (DefraNode source = start("source", List.of());
        DefraNode target =
            DefraNode.start(TestNodes.networked(root.resolve("target"), List.of()))) {
      ann.sendRequest(target, "POST", "/api/v0/schema", "type User {name: String}");
      String secret = create(source, ann, "secret");
      push(source, target, "");
      create(source, Person.NOBODY, "open");
      await().atMost(PATIENCE).until(() -> names(target).contains("open"));
      assertThat(names(target)).doesNotContain("secret");
      relate(source, secret, "reader", target);
      await().atMost(PATIENCE).until(() -> names(target).contains("secret"));
    }
  }

  private void relate(DefraNode node, String docId, String relation, DefraNode other)
      throws Exception {
    String body =
        "{\"CollectionName\":\"User\",\"DocID\":\""
            + docId
            + "\",\"Relation\":\""
            + relation
            + "\",\"TargetActor\":\""
            + get(other, "/api/v0/node/identity").get("DID").asText()
            + "\"}";
    assertThat(
            ann.sendRequest(node, "POST", "/api/v0/acp/document/relationship", body).statusCode())
        .isEqualTo(200);
  }

  @Test
  void givenACopyOnAReadersNode_whenItIsChangedThere_thenTheOwnersTextStays() throws Exception {
    try (DefraNode owner = start("owner", List.of());
        DefraNode copy = start("copy", List.of())) {
      String docId = create(owner, ann, "mine");
      relate(owner, docId, "reader", copy);
      push(owner, copy, "");
      await().atMost(PATIENCE).until(() -> names(copy).contains("mine"));
      push(copy, owner, "");
      assertThat(Person.NOBODY.graphql(copy, "{User{name}}")).doesNotContain("mine");
      assertThat(
              ann.graphql(
                  copy, "mutation{update_User(docID:'" + docId + "',input:{name:'theirs'}){name}}"))
          .contains("theirs");
      await()
          .atMost(PATIENCE)
          .until(() -> get(copy, "/api/v0/p2p/status").get(0).get("RefusedDocuments").asInt() == 1);
      JsonNode status = get(copy, "/api/v0/p2p/status").get(0);
      assertThat(status.get("OwedDocuments").asInt()).isZero();
      assertThat(status.get("LastFailure").asText()).contains(docId);
      assertThat(names(owner)).contains("mine").doesNotContain("theirs");
      assertThat(ann.sendRequest(owner, "GET", "/metrics", "").body())
          .containsPattern("defradb_peer_commits_refused_total [1-9]");
      assertThat(get(copy, "/api/v0/acp/document/unknown-rights?collection=User").toString())
          .isEqualTo("[]");
    }
  }
}
