package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.crypto.KeyType;
import io.defradb.error.DefraException;
import io.defradb.identity.Identity;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DefraNodeBuilderTest {
  private static final String TYPE = "type Lake { name: String }";

  @Test
  void givenDefaults_whenStarted_thenOnlyThisMachineReachesItUntilItIsClosed() throws Exception {
    DefraClient client;
    try (DefraNode node = DefraNode.builder().start()) {
      client = client(node);
      assertThat(client.isHealthy()).isTrue();
      assertThat(node.httpAddress().getAddress().isLoopbackAddress()).isTrue();
      assertThat(node.peerAddresses()).isEmpty();
    }
    assertThat(client.isHealthy()).isFalse();
  }

  @Test
  void givenADirectory_whenRestarted_thenOnlyTheSecretRestoresDocumentsAndPeerId(@TempDir Path home)
      throws Exception {
    Path root = home.resolve("new/node");
    var builder = DefraNode.builder().listenForPeers("/ip4/127.0.0.1/tcp/0");
    String peerId;
    try (DefraNode node = builder.directory(root, "secret").start()) {
      client(node).addSchema(TYPE);
      client(node).graphql("mutation { create_Lake(input: {name: \"Onega\"}) { name } }", Map.of());
      peerId = node.peerAddresses().get(0).split("/p2p/")[1];
    }

    assertThatThrownBy(builder.directory(root, "wrong")::start).isInstanceOf(DefraException.class);
    try (DefraNode node = builder.directory(root, "secret").start()) {
      assertThat(client(node).graphql("{ Lake { name } }", Map.of()).toString()).contains("Onega");
      assertThat(node.peerAddresses().get(0)).endsWith(peerId);
    }
  }

  @Test
  void givenAnOwner_whenAnAnonymousClientAddsAType_thenItIsRejected() {
    var owner = Identity.generate(KeyType.SECP256K1, new SecureRandom());
    try (DefraNode node = DefraNode.builder().owner(owner).start()) {
      assertThatThrownBy(() -> client(node).addSchema(TYPE)).hasMessageContaining("not authorized");
    }
  }

  private static DefraClient client(DefraNode node) {
    return new DefraClient(ClientSettings.anonymous(node.url().toString()));
  }
}
