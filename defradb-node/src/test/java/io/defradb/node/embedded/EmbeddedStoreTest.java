package io.defradb.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.EmbeddedDatabaseBuilder;
import io.defradb.identity.FileKeyring;
import io.defradb.identity.Keyring;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node and a program with an embedded database use the same folder, one after the other. */
@Tag("slow")
class EmbeddedStoreTest {
  private static final String ALL = "{ Island(order: {name: ASC}) { name inhabitants } }";

  @TempDir Path root;

  private EmbeddedDatabaseBuilder embedded() {
    return EmbeddedDatabase.builder().directory(root.resolve("data"));
  }

  /** Lets the node, the program and the node again write to the folder. */
  private void takeTurns(NodeConfig config, EmbeddedDatabaseBuilder program) throws Exception {
    try (DefraNode node = DefraNode.start(config)) {
      String sdl = "type Island { name: String @index  inhabitants: Int }";
      assertThat(TestNodes.sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode())
          .isEqualTo(200);
      TestNodes.graphql(
          node,
          "mutation { create_Island(input: [{name: \\\"Utö\\\", inhabitants: 40}]) { name } }");
    }
    try (EmbeddedDatabase database = program.open()) {
      assertThat(database.execute("{ Island(filter: {name: {_eq: \"Utö\"}}) { name } }").json())
          .isEqualTo("{\"data\":{\"Island\":[{\"name\":\"Utö\"}]}}");
      database.collection("Island").create(Map.of("name", "Jurmo", "inhabitants", 10));
    }
    try (DefraNode node = DefraNode.start(config)) {
      assertThat(TestNodes.graphql(node, ALL))
          .isEqualTo(
              "{\"data\":{\"Island\":[{\"inhabitants\":10,\"name\":\"Jurmo\"},"
                  + "{\"inhabitants\":40,\"name\":\"Utö\"}]}}");
    }
  }

  @Test
  void givenAnUnencryptedFolder_whenNodeAndProgramTakeTurns_thenEachSeesTheOthersDocuments()
      throws Exception {
    takeTurns(TestNodes.config(root, false, null, 0), embedded());
  }

  @Test
  void givenAnEncryptedFolderAndItsKey_whenNodeAndProgramTakeTurns_thenEachSeesTheOthersDocuments()
      throws Exception {
    DefraNode.start(TestNodes.onDisk(root)).close();
    var keyring = new FileKeyring(root.resolve("keys"), TestNodes.SECRET, new SecureRandom());

    takeTurns(
        TestNodes.onDisk(root),
        embedded().encryptionKey(keyring.get(Keyring.ENCRYPTION_KEY).orElseThrow()));
  }

  @Test
  void givenAFolderThatAProgramHasMade_whenANodeStartsOnIt_thenItHasTheDocuments()
      throws Exception {
    try (EmbeddedDatabase database = embedded().open()) {
      database.addSchema("type Island { name: String  inhabitants: Int }");
      database.collection("Island").create(Map.of("name", "Nötö", "inhabitants", 50));
    }
    try (DefraNode node = DefraNode.start(TestNodes.config(root, false, null, 0))) {
      assertThat(TestNodes.graphql(node, ALL)).contains("Nötö");
    }
  }
}
