package io.defradb.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.NodeAccess;
import io.defradb.crypto.KeyType;
import io.defradb.identity.Identity;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Permissions to administer a node, across restarts. */
@Tag("slow")
class NodeAccessTest {
  private static final String REFUSED = "{\"error\":\"not authorized to perform operation\"}";

  @TempDir Path root;
  private final Person ann = Person.make(KeyType.SECP256K1);
  private final Person bob = Person.make(KeyType.SECP256K1);

  private DefraNode start(boolean isEnabled, @Nullable Identity starter) {
    return start(new NodeConfig.Acp(isEnabled, "none", starter));
  }

  private DefraNode start(NodeConfig.Acp access) {
    NodeConfig stored = TestNodes.onDisk(root.resolve("node"));
    return DefraNode.start(
        new NodeConfig(
            stored.rootDirectory(),
            stored.api(),
            stored.store(),
            stored.keys(),
            stored.net(),
            access,
            5,
            true,
            null));
  }

  private static String status(DefraNode node, Person person) throws Exception {
    return person.sendRequest(node, "GET", "/api/v0/acp/node/status", "").body().strip();
  }

  private static String post(DefraNode node, Person person, String path) throws Exception {
    return person.sendRequest(node, "POST", path, "").body().strip();
  }

  @Test
  void givenNobody_whenItIsToBeEnabled_thenTheNodeDoesNotStart() {
    assertThatThrownBy(() -> start(true, null)).hasMessage("can not start nac without identity");
  }

  @Test
  void givenItIsEnabled_whenStartedInAnyWay_thenItStaysAsItWasLeft() throws Exception {
    try (DefraNode node = start(true, ann.identity())) {
      assertThat(status(node, ann)).isEqualTo("{\"Status\":\"enabled\"}");
      assertThat(status(node, bob)).isEqualTo(REFUSED);
    }
    try (DefraNode node = start(true, bob.identity())) {
      assertThat(status(node, bob)).isEqualTo(REFUSED);
      assertThat(post(node, bob, "/api/v0/acp/node/disable")).isEqualTo(REFUSED);
      assertThat(post(node, ann, "/api/v0/acp/node/disable")).isEmpty();
    }
    try (DefraNode node = start(true, null)) {
      assertThat(status(node, bob)).isEqualTo("{\"Status\":\"disabled temporarily\"}");
      assertThat(post(node, bob, "/api/v0/acp/node/re-enable")).isEqualTo(REFUSED);
      assertThat(post(node, ann, "/api/v0/acp/node/re-enable")).isEmpty();
      assertThat(status(node, Person.NOBODY)).isEqualTo(REFUSED);
    }
  }

  @Test
  void givenItIsEnabled_whenAStrangerPurges_thenNothingIsDeleted() throws Exception {
    try (DefraNode node = start(true, ann.identity())) {
      ann.sendRequest(node, "POST", "/api/v0/schema", "type User {name: String}");
      assertThat(post(node, bob, "/api/v0/purge")).isEqualTo(REFUSED);
      assertThat(bob.sendRequest(node, "GET", "/api/v0/schema", "").body()).contains("User");
      assertThat(post(node, ann, "/api/v0/purge")).isEmpty();
      assertThat(ann.sendRequest(node, "GET", "/api/v0/schema", "").body()).doesNotContain("User");
      assertThat(status(node, bob))
          .isEqualTo(REFUSED); // enabled again by the settings of the start
    }
  }

  @Test
  void givenATransactionFromBeforeItWasEnabled_whenAStrangerPurgesInIt_thenItIsRefused()
      throws Exception {
    try (DefraNode node = start(true, ann.identity())) {
      post(node, ann, "/api/v0/acp/node/disable");
      String transaction = post(node, bob, "/api/v0/tx").replaceAll("\\D", "");
      post(node, ann, "/api/v0/acp/node/re-enable");
      assertThat(bob.postIn(node, transaction, "/api/v0/purge").body())
          .contains("cannot be part of a transaction");
      assertThat(bob.sendRequest(node, "POST", "/api/v0/purge", "").body().strip())
          .isEqualTo(REFUSED);
    }
  }

  @Test
  void givenEachScope_whenAStrangerAsks_thenItSaysWhatIsClosed() throws Exception {
    for (NodeAccess.Scope scope : NodeAccess.Scope.values()) {
      try (DefraNode node =
          start(
              new NodeConfig.Acp(
                  true, "none", ann.identity(), scope, NodeConfig.SourceHub.DEFAULT, false))) {
        String type = "type " + scope + " {name: String}";
        boolean isSchemaOpen =
            bob.sendRequest(node, "POST", "/api/v0/schema", type).statusCode() == 200;
        assertThat(isSchemaOpen).isEqualTo(scope == NodeAccess.Scope.ACCESS);
        boolean hasMetrics = bob.sendRequest(node, "GET", "/metrics", "").statusCode() == 200;
        assertThat(hasMetrics).isEqualTo(scope != NodeAccess.Scope.METRICS);
        assertThat(ann.sendRequest(node, "GET", "/metrics", "").statusCode()).isEqualTo(200);
        assertThat(post(node, bob, "/api/v0/purge")).isEqualTo(REFUSED);
      }
    }
  }

  @Test
  void givenAConnector_thenItMayStoreRecordsAndRegisterAndNothingElse() throws Exception {
    try (DefraNode node = start(true, ann.identity())) {
      ann.sendRequest(node, "POST", "/api/v0/schema", "type User {name: String}");
      String relation = "{\"Relation\":\"connector\",\"TargetActor\":\"" + bob.did() + "\"}";
      String positions = "/api/v0/ingest/positions?sink=x";
      assertThat(bob.sendRequest(node, "GET", positions, "").statusCode()).isEqualTo(403);
      ann.sendRequest(node, "POST", "/api/v0/acp/node/relationship", relation);
      assertThat(bob.sendRequest(node, "GET", positions, "").statusCode()).isEqualTo(200);
      assertThat(bob.sendRequest(node, "GET", "/api/v0/changes/consumers", "").statusCode())
          .isEqualTo(200);
      assertThat(bob.sendRequest(node, "POST", "/api/v0/schema", "type A {a: Int}").statusCode())
          .isEqualTo(403);
    }
  }

  @Test
  void givenEverybodyIsAdmin_whenTheRelationOfNobodyIsTaken_thenItIsEverybodys() throws Exception {
    try (DefraNode node = start(true, ann.identity())) {
      String path = "/api/v0/acp/node/relationship";
      String everybody = "{\"Relation\":\"admin\",\"TargetActor\":\"*\"}";
      assertThat(ann.sendRequest(node, "POST", path, everybody).body()).contains("false");
      assertThat(status(node, bob)).isEqualTo("{\"Status\":\"enabled\"}");
      String nobody = "{\"Relation\":\"admin\",\"TargetActor\":\"\"}";
      assertThat(ann.sendRequest(node, "DELETE", path, nobody).body()).contains("true");
      assertThat(status(node, bob)).isEqualTo(REFUSED);
    }
  }
}
