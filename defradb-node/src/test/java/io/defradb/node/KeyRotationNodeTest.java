package io.defradb.node;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.identity.FileKeyring;
import io.defradb.identity.Keyring;
import io.defradb.node.testing.TestNodes;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose encryption key is rotated. */
@Tag("slow")
class KeyRotationNodeTest {
  private static final String PATH = "/api/v0/storage/key-rotation";
  private static final String QUERY = "{T(filter:{n:{_eq:7}}){n}}";

  @TempDir Path root;

  private byte[] key() {
    return new FileKeyring(root.resolve("keys"), TestNodes.SECRET, new SecureRandom())
        .get(Keyring.ENCRYPTION_KEY)
        .orElseThrow();
  }

  /** Returns an encrypted document as it is in the files. */
  private static String storedValue(NodeConfig config) {
    try (KeyValueStore files = StoreOpener.location(config).openFiles();
        Snapshot snapshot = files.snapshot();
        Cursor documents = snapshot.cursor(ColumnFamilies.STATE, KeyRange.ALL, false)) {
      assertThat(documents.next()).isTrue();
      return new String(documents.value(), StandardCharsets.ISO_8859_1);
    }
  }

  private String allFiles() throws IOException {
    var content = new StringBuilder();
    try (Stream<Path> files = Files.walk(root.resolve("data"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        content.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return content.toString();
  }

  @Test
  void givenARestartDuringARotation_whenItEnds_thenIndexesWorkAndNoFileHasTheOldValue()
      throws Exception {
    NodeConfig config = TestNodes.onDisk(root);
    try (DefraNode node = DefraNode.start(config)) {
      sendRequest(node, "POST", "/api/v0/schema", "type T { n: Int @index }");
      sendRequest(node, "POST", "/api/v0/collections/T", "[{\"n\":7},{\"n\":8}]");
    }
    byte[] oldKey = key();
    String oldValue = storedValue(config);
    assertThat(allFiles().contains(oldValue)).isTrue();

    try (DefraNode node = DefraNode.start(config)) {
      assertThat(sendRequest(node, "POST", PATH, "").body()).contains("\"oldKeyNeeded\":true");
      assertThat(graphql(node, QUERY)).contains("[{\"n\":7}]");
    }
    try (DefraNode node = DefraNode.start(config)) {
      await()
          .atMost(Duration.ofMinutes(2))
          .until(
              () -> sendRequest(node, "GET", PATH, "").body().contains("\"oldKeyNeeded\":false"));
    }

    assertThat(key()).isNotEqualTo(oldKey);
    assertThat(allFiles().contains(oldValue)).isFalse();
    try (DefraNode node = DefraNode.start(config)) {
      assertThat(graphql(node, QUERY)).contains("[{\"n\":7}]");
    }
  }

  @Test
  void givenARotation_whenTheNodeIsPurged_thenTheNewStoreOpensWithTheKeyringsKey()
      throws Exception {
    NodeConfig config = TestNodes.onDisk(root);
    try (DefraNode node = DefraNode.start(config)) {
      sendRequest(node, "POST", PATH, "");
      assertThat(sendRequest(node, "POST", "/api/v0/purge", "").statusCode()).isEqualTo(200);
    }
    DefraNode.start(config).close();
  }

  @Test
  void givenAStoreInMemory_whenRotated_thenItIsRejected() throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.inMemory(root))) {
      assertThat(sendRequest(node, "POST", PATH, "").body()).contains("the store is not encrypted");
    }
  }
}
