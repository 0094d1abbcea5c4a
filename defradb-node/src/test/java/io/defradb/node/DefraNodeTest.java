package io.defradb.node;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.identity.FileKeyring;
import io.defradb.identity.Keyring;
import io.defradb.node.testing.EventReader;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DefraNodeTest {
  private static final String SCHEMA = "type User { name: String age: Int }";
  private static final String BOB = "mutation{create_User(input:{age:31}){age}}";
  private static final Pattern FEED_ID = Pattern.compile("\"feedId\":\"([0-9a-f]+)\"");

  @TempDir Path root;

  private static String feedId(DefraNode node) throws Exception {
    Matcher id = FEED_ID.matcher(sendRequest(node, "GET", "/api/v0/changes/info", "").body());
    assertThat(id.find()).isTrue();
    return id.group(1);
  }

  private static void register(DefraNode node, String reader, long seq) throws Exception {
    String place = "{\"feedId\":\"" + feedId(node) + "\",\"seq\":" + seq + ",\"ttlSeconds\":60}";
    var answer = sendRequest(node, "PUT", "/api/v0/changes/consumers/" + reader, place);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
  }

  private static Stream<String> lags(DefraNode node) throws Exception {
    return sendRequest(node, "GET", "/metrics", "")
        .body()
        .lines()
        .filter(line -> line.startsWith("defradb_consumer_lag{"));
  }

  @Test
  void givenANode_whenItsRootIsQueried_thenOnlyThoseWhoWantHtmlGetTheConsole() throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.inMemory(root))) {
      assertThat(sendRequest(node, "GET", "/", "").statusCode()).isEqualTo(404);
      assertThat(TestNodes.page(node)).contains("<title>DefraDB</title>");
      assertThat(sendRequest(node, "GET", "/console/main.js", "").body()).contains("import");
    }
  }

  @Test
  void givenANodeWithoutConsole_whenItsRootIsQueried_thenThereIsNothing() throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.withoutConsole(root))) {
      assertThat(TestNodes.page(node)).isEqualTo("404 page not found\n");
      assertThat(sendRequest(node, "GET", "/console/main.js", "").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void givenAStoppedNode_whenStartedAgain_thenDocumentsKeysAndFeedAreThere() throws Exception {
    String identity;
    String feedId;
    try (DefraNode node = DefraNode.start(TestNodes.onDisk(root))) {
      sendRequest(node, "POST", "/api/v0/schema", SCHEMA);
      assertThat(graphql(node, BOB)).isEqualTo("{\"data\":{\"create_User\":[{\"age\":31}]}}");
      identity = sendRequest(node, "GET", "/api/v0/node/identity", "").body();
      feedId = feedId(node);
    }
    try (DefraNode node = DefraNode.start(TestNodes.onDisk(root))) {
      assertThat(graphql(node, "{User{age}}")).isEqualTo("{\"data\":{\"User\":[{\"age\":31}]}}");
      assertThat(sendRequest(node, "GET", "/api/v0/node/identity", "").body()).isEqualTo(identity);
      assertThat(feedId(node)).isEqualTo(feedId);
    }
  }

  @Test
  void givenAClientThatReadsNoMore_whenTheNodeIsOnlyStopped_thenItsPortAndStoreAreFree()
      throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.onDisk(root));
        var client = new Socket()) {
      sendRequest(node, "POST", "/api/v0/schema", SCHEMA);
      String name = "x".repeat(1 << 19);
      for (int age = 0; age < 32; age++) { // more than the buffers of a connection hold
        String document = "{\"name\":\"" + name + "\",\"age\":" + age + "}";
        sendRequest(node, "POST", "/api/v0/collections/User", document);
      }
      InetSocketAddress address = node.httpAddress();
      client.connect(address);
      String request =
          "GET /api/v0/changes/snapshot?collections=User HTTP/1.1\r\nHost: localhost\r\n\r\n";
      client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      assertThat(client.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");

      node.stop();

      await()
          .ignoreException(BindException.class)
          .untilAsserted(
              () -> new ServerSocket(address.getPort(), 1, address.getAddress()).close());
      try (DefraNode next = DefraNode.start(TestNodes.onDisk(root))) {
        assertThat(graphql(next, "{_count(User:{})}")).isEqualTo("{\"data\":{\"_count\":32}}");
      }
    }
  }

  @Test
  void givenADevelopmentNode_whenPurged_thenItIsEmptyAtTheSameAddressWithANewFeed()
      throws Exception {
    for (NodeConfig config :
        new NodeConfig[] {TestNodes.onDisk(root.resolve("a")), TestNodes.inMemory(root)}) {
      try (DefraNode node = DefraNode.start(config)) {
        for (int round = 0; round < 3; round++) {
          String before = feedId(node);
          sendRequest(node, "POST", "/api/v0/schema", SCHEMA);
          graphql(node, BOB);
          sendRequest(node, "POST", "/api/v0/tx", "");
          assertThat(sendRequest(node, "POST", "/api/v0/purge", "").statusCode()).isEqualTo(200);
          assertThat(sendRequest(node, "GET", "/api/v0/collections", "").body()).isEqualTo("[]\n");
          assertThat(feedId(node)).isNotEqualTo(before);
        }
      }
    }
  }

  /**
   * The folder may be the mount point of a disk, which cannot be deleted and may contain other
   * files.
   */
  @Test
  void givenAForeignFolderBesideTheStore_whenPurged_thenItStays() throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.onDisk(root))) {
      Path foreign = Files.createDirectory(root.resolve("data/lost+found"));
      assertThat(sendRequest(node, "POST", "/api/v0/purge", "").statusCode()).isEqualTo(200);
      assertThat(foreign).isDirectory();
    }
  }

  @Test
  @Timeout(60)
  void givenAPurgeThatFails_whenItIsAnswered_thenTheNodeEnds() throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.onDisk(root))) {
      Files.move(root.resolve("data"), root.resolve("moved"));
      Files.createFile(root.resolve("data"));
      assertThat(sendRequest(node, "POST", "/api/v0/purge", "").statusCode()).isEqualTo(500);
      node.awaitStop();
      assertThatThrownBy(() -> sendRequest(node, "GET", "/health-check", ""))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void givenATakenPort_whenStarted_thenItSaysSoAndLeavesTheStoreUnlocked() throws Exception {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var keyring = new NodeConfig.KeyringFolder(root.resolve("keys"), TestNodes.SECRET);
      NodeConfig config = TestNodes.config(root, false, keyring, taken.getLocalPort());
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> DefraNode.start(config))
            .hasMessage(
                "listen tcp 127.0.0.1:" + taken.getLocalPort() + ": bind: address already in use");
      }
    }
  }

  @Test
  void givenAStoreInUse_whenAnotherNodeStarts_thenItSaysSo() {
    try (DefraNode node = DefraNode.start(TestNodes.onDisk(root))) {
      assertThat(node.httpAddress().getPort()).isPositive();
      assertThatThrownBy(() -> DefraNode.start(TestNodes.onDisk(root)))
          .hasMessageStartingWith("Cannot acquire directory lock on");
    }
  }

  @Test
  void givenNoOrAnotherSecret_whenStarted_thenItSaysSo() throws Exception {
    Path keys = root.resolve("keys");
    assertThatThrownBy(() ->
            DefraNode.start(
                TestNodes.config(root, false, new NodeConfig.KeyringFolder(keys, ""), 0)))
        .hasMessage("missing keyring secret");
    assertThat(root).isEmptyDirectory();
    DefraNode.start(TestNodes.onDisk(root)).close();
    assertThatThrownBy(() ->
            DefraNode.start(
                TestNodes.config(root, false, new NodeConfig.KeyringFolder(keys, "x"), 0)))
        .hasMessageStartingWith("jwe.Decrypt: failed to decrypt");
    assertThatThrownBy(() -> DefraNode.start(TestNodes.config(root, false, null, 0)))
        .hasMessageContaining("Encryption key mismatch");
    Files.delete(keys.resolve("encryption-key"));
    assertThatThrownBy(() -> DefraNode.start(TestNodes.onDisk(root)))
        .hasMessageContaining("Encryption key mismatch");
  }

  @Test
  void givenAKeyThatIsNone_whenStarted_thenItIsNamed() throws Exception {
    Path keys = root.resolve("keys");
    var keyring = new FileKeyring(keys, TestNodes.SECRET, new SecureRandom());
    for (String name : List.of(Keyring.PEER_KEY, Keyring.NODE_IDENTITY_KEY)) {
      keyring.set(name, new byte[3]);
      assertThatThrownBy(() -> DefraNode.start(TestNodes.networked(root, List.of())))
          .hasMessageStartingWith("key is damaged: ")
          .hasMessageEndingWith(". Name: " + name);
      Files.delete(keys.resolve(name));
    }
  }

  /** Otherwise readers of the change feed would skip the commits that reuse the lost numbers. */
  @Test
  void givenACopyOfAStoreThatWasRestored_whenItsFeedIsRenewed_thenReadersNotice() throws Exception {
    NodeConfig config = TestNodes.onDisk(root);
    assertThat(FeedRenewal.run(config)).isFalse();
    String feed;
    try (DefraNode node = DefraNode.start(config)) {
      feed = feedId(node);
      sendRequest(node, "POST", "/api/v0/schema", SCHEMA);
      assertThatThrownBy(() -> FeedRenewal.run(config))
          .hasMessageStartingWith("Cannot acquire directory lock on");
    }
    assertThat(FeedRenewal.run(config)).isTrue();
    try (DefraNode node = DefraNode.start(config)) {
      assertThat(feedId(node)).isNotEqualTo(feed);
      assertThat(
              sendRequest(node, "GET", "/api/v0/changes?since=1&feedId=" + feed, "").statusCode())
          .isEqualTo(410);
      assertThat(sendRequest(node, "GET", "/api/v0/collections", "").body()).contains("User");
    }
  }

  /** No other metric reports a connector whose task has failed. */
  @Test
  void givenRegisteredReaders_whenTheLogGrows_thenTheMetricsShowHowFarEachIsBehind()
      throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.inMemory(root))) {
      sendRequest(node, "POST", "/api/v0/schema", SCHEMA);
      String info = sendRequest(node, "GET", "/api/v0/changes/info", "").body();
      long newest = new ObjectMapper().readTree(info).get("newestSeq").asLong();
      register(node, "lake", newest);
      register(node, "next", newest + 1);
      assertThat(lags(node))
          .containsExactlyInAnyOrder(
              "defradb_consumer_lag{consumer=\"lake\"} 0.0",
              "defradb_consumer_lag{consumer=\"next\"} 0.0");
      graphql(node, BOB);
      graphql(node, "mutation{update_User(input:{age:32}){age}}");
      assertThat(lags(node))
          .containsExactlyInAnyOrder(
              "defradb_consumer_lag{consumer=\"lake\"} 2.0",
              "defradb_consumer_lag{consumer=\"next\"} 1.0");
      sendRequest(node, "DELETE", "/api/v0/changes/consumers/next", "");
      assertThat(lags(node)).containsExactly("defradb_consumer_lag{consumer=\"lake\"} 2.0");
    }
  }

  @Test
  void givenASubscription_whenDocumentsChange_thenEachEventShowsItsOwnCommit() throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.inMemory(root))) {
      sendRequest(node, "POST", "/api/v0/schema", SCHEMA);
      try (var events = new EventReader(node, "subscription{User(filter:{age:{_gt:1}}){age}}")) {
        graphql(node, "mutation{create_User(input:{age:5}){age}}");
        graphql(node, "mutation{update_User(input:{age:6}){age}}");
        graphql(node, "mutation{update_User(input:{age:1}){age}}");
        graphql(node, "mutation{delete_User{age}}");
        graphql(node, "mutation{create_User(input:{age:9}){age}}");
        assertThat(events.next()).isEqualTo("{\"data\":{\"User\":[{\"age\":5}]}}");
        assertThat(events.next()).isEqualTo("{\"data\":{\"User\":[{\"age\":6}]}}");
        assertThat(events.next()).isEqualTo("{\"data\":{\"User\":[]}}");
        assertThat(events.next()).isEqualTo("{\"data\":{\"User\":[{\"age\":9}]}}");
      }
    }
  }

  @Test
  void givenAFailingMutation_whenOthersStandBeforeIt_thenNothingIsChanged() throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.inMemory(root))) {
      sendRequest(node, "POST", "/api/v0/schema", SCHEMA);
      String answer =
          graphql(
              node,
              "mutation{a:create_User(input:{age:1}){age} b:create_User(input:{age:1}){age}}");
      assertThat(answer).startsWith("{\"errors\":[{\"message\":").endsWith("\"data\":null}");
      assertThat(graphql(node, "{User{age}}")).isEqualTo("{\"data\":{\"User\":[]}}");
    }
  }
}
