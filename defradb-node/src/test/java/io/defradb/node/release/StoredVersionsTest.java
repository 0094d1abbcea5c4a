package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.db.verify.Finding;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.StoreRepair;
import io.defradb.node.testing.Findings;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stores written by earlier versions can be read completely and written to. {@link
 * SampleStoreMaker} and {@link ReleaseSamplesMaker} create them, with the requests and their
 * responses at that time.
 */
@Tag("slow")
class StoredVersionsTest {
  @TempDir Path root;

  static List<String> samples() throws IOException {
    try (Stream<Path> files = Files.list(SampleFiles.STORES)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".zip"))
          .map(name -> name.substring(0, name.length() - ".zip".length()))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("samples")
  void givenAStoreOfAnEarlierVersion_whenOpened_thenItIsReadWholeAndWrittenTo(String name)
      throws Exception {
    SampleFiles.unpack(SampleFiles.STORES.resolve(name + ".zip"), root);
    SampleStore.lens("{}");
    NodeConfig config = config(!name.endsWith("-plain"));
    assertThat(Findings.ofStopped(config)).isEmpty();
    try (DefraNode node = DefraNode.start(config)) {
      var store = new SampleStore("127.0.0.1:" + node.httpAddress().getPort());
      new RecordedReads(SampleFiles.STORES.resolve(name + ".txt")).check(store);
      checkWrites(store);
      if (!name.startsWith("1-")) {
        new SampleRetention(store).check();
      }
    }
    try (DefraNode node = DefraNode.start(config)) {
      var store = new SampleStore("127.0.0.1:" + node.httpAddress().getPort());
      assertThat(store.graphql("nobody", "{Book(filter:{year:{_eq:2024}}){title sold}}"))
          .isEqualTo("{\"data\":{\"Book\":[{\"sold\":8,\"title\":\"Waves\"}]}}");
      assertThat(store.graphql("bob", "{Note{text}}")).contains("changed");
    }
  }

  @ParameterizedTest
  @MethodSource("samples")
  void givenAStoreOfAnEarlierVersion_whenRebuilt_thenItsResponsesAreUnchanged(String name)
      throws Exception {
    SampleFiles.unpack(SampleFiles.STORES.resolve(name + ".zip"), root);
    SampleStore.lens("{}");
    NodeConfig config = config(!name.endsWith("-plain"));
    var forced = new StoreRepair.Options(List.of(), null, false, true);
    List<Finding> lost = new ArrayList<>();

    StoreRepair.Result result = new StoreRepair(config, forced, lost::add, note -> {}).run();

    assertThat(lost).isEmpty();
    assertThat(result).isEqualTo(StoreRepair.Result.REPAIRED);
    try (DefraNode node = DefraNode.start(config)) {
      var store = new SampleStore("127.0.0.1:" + node.httpAddress().getPort());
      new RecordedReads(SampleFiles.STORES.resolve(name + ".txt")).check(store);
      checkWrites(store);
    }
  }

  @Test
  void givenMarkersAndARotatedKey_whenRebuilt_thenTheMarkersNameTheSameCommits() throws Exception {
    SampleFiles.unpack(SampleFiles.STORES.resolve("2-sealed.zip"), root);
    SampleStore.lens("{}");
    NodeConfig config = config(true);
    String rotation = "/api/v0/storage/key-rotation";
    String digests;
    try (DefraNode node = DefraNode.start(config)) {
      TestNodes.sendRequest(node, "POST", rotation, "");
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() ->
              TestNodes.sendRequest(node, "GET", rotation, "")
                  .body()
                  .contains("\"oldKeyNeeded\":false"));
      digests = TestNodes.sendRequest(node, "GET", "/api/v0/p2p/digest", "").body();
    }

    var forced = new StoreRepair.Options(List.of(), null, false, true);
    new StoreRepair(config, forced, finding -> {}, note -> {}).run();

    try (DefraNode node = DefraNode.start(config)) {
      assertThat(TestNodes.sendRequest(node, "GET", "/api/v0/p2p/digest", "").body())
          .contains("Digest")
          .isEqualTo(digests);
      new SampleRetention(new SampleStore("127.0.0.1:" + node.httpAddress().getPort())).check();
    }
  }

  private static void checkWrites(SampleStore store) throws Exception {
    // Updates of old documents also change their counters, indexes and encrypted chains.
    store.graphql(
        "nobody",
        "mutation{update_Book(filter:{title:{_eq:'Waves'}},input:{year:2024,sold:1}){title}}");
    store.graphql(
        "nobody", "mutation{update_Secret(filter:{text:{_eq:'t1'}},input:{text:'t3'}){text}}");
    assertThat(store.graphql("nobody", "{Secret(order:{hint:ASC}){text}}")).contains("t3", "t2");
    store.graphql(
        "nobody", "mutation{update_User(filter:{name:{_eq:'Old'}},input:{name:'Older'}){name}}");
    assertThat(store.graphql("nobody", "{User(filter:{name:{_eq:'Older'}}){email}}"))
        .contains("none");

    // Unique values, owners and positions still reject the same requests.
    assertThat(store.create("Contact", "email:'b@a.example'")).startsWith("bae-");
    store.graphql(
        "ann", "mutation{update_Note(filter:{text:{_eq:'shared'}},input:{text:'changed'}){text}}");
    assertThat(store.ingest(0, 2)).contains("duplicate").doesNotContain("created");
    assertThat(store.ingest(2, 3)).contains("\"status\":\"duplicate\"", "\"status\":\"created\"");

    // New schema versions follow the stored ones, and views contain the changed documents.
    store.send(
        "nobody",
        "POST",
        "/api/v0/collections/Author/indexes",
        "{\"Name\":\"byName\",\"Fields\":[{\"Name\":\"name\"}]}");
    assertThat(store.graphql("nobody", "{Author(filter:{name:{_eq:'Ann'}}){born}}"))
        .contains("1950");
    store.send("nobody", "POST", "/api/v0/view/refresh", "");
    assertThat(store.graphql("nobody", "{Kept{label}}")).contains("Waves");
    store.register("reader", 3);
    assertThat(store.send("nobody", "GET", "/api/v0/changes/consumers", "")).contains("\"reader\"");
  }

  private NodeConfig config(boolean isSealed) {
    NodeConfig sealed = TestNodes.protecting(TestNodes.networked(root, List.of()));
    NodeConfig.Store store = sealed.store();
    return new NodeConfig(
        root,
        sealed.api(),
        new NodeConfig.Store(false, store.directory(), isSealed, store.durability()),
        sealed.keys(),
        sealed.net(),
        sealed.acp(),
        sealed.transactionRetriesMax(),
        sealed.isDevelopment(),
        null);
  }
}
