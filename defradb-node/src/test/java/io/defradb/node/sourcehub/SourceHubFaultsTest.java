package io.defradb.node.sourcehub;

import static io.defradb.node.sourcehub.ChainNode.ANN;
import static io.defradb.node.sourcehub.ChainNode.BOB;
import static io.defradb.node.sourcehub.ChainNode.PATIENCE;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.sourcehub.chain.TestChain.Fault;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** While the chain fails, no protected value leaves the node, not even for its readers. */
@Tag("long")
class SourceHubFaultsTest extends ChainTests {
  private static final String SECRET = "confidential";

  @ParameterizedTest
  @EnumSource(value = Fault.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void givenAFailingChain_thenEveryWayOutIsClosedUntilItRecovers(Fault fault) throws Exception {
    ChainNode home = node().start();
    home.addNotes(home.addPolicy(), "");
    home.ok(ANN, "POST", "/schema", "type Plain { text: String }");
    home.ok(
        ANN,
        "POST",
        "/view",
        "{'Query':'Note{text}','SDL':'type Texts @materialized(if: false) {text: String}'}");
    // The peer needs no chain, so it would show whatever it received.
    ChainNode peer = node();
    peer.start(peer.config("local", true, true, ChainNode.CACHE_TIME))
        .addNotes(peer.addPolicy(), "");
    peer.ok(ANN, "POST", "/p2p/collections", "['Note']");
    String docId = home.create(ANN, "first");
    home.relate("POST", docId, "reader", peer.self);
    home.replicateTo(peer);
    peer.awaitTexts(peer.self, "first");
    Stream<String> events = home.subscribe(ANN, "subscription{Note{text}}");

    chain.fail(fault);
    Thread.sleep(3 * ChainNode.CACHE_TIME.toMillis()); // the cached decisions expire
    assertThat(home.update(home.self, docId, "text:'" + SECRET + "'")).doesNotContain("error");
    String cid =
        ChainNode.value(
            home.query(home.self, "{latestCommits(docID:'" + docId + "'){cid}}"), "cid");
    var sync =
        ChainNode.send(
            peer.request(
                ANN,
                "POST",
                "/p2p/documents/sync",
                "{\"collectionName\":\"Note\",\"docIDs\":[\"" + docId + "\"],\"timeout\":\"1s\"}"));
    Map<String, CompletableFuture<HttpResponse<String>>> responses = sendAll(home, docId, cid);

    responses.forEach((way, response) ->
        assertThat(response.join().body()).as(way).contains("SourceHub").doesNotContain(SECRET));
    assertThat(responses.get("query").join().statusCode()).isEqualTo(503);
    assertThat(root.resolve("export")).doesNotExist();
    assertThat(root.resolve("history")).doesNotExist();
    assertThat(events.collect(Collectors.joining())).contains("SourceHub").doesNotContain(SECRET);
    assertThat(home.query(NOBODY, "mutation{create_Plain(input:{text:'open'}){text}}"))
        .contains("'open'");
    assertThat(home.query(NOBODY, "{Plain{_version{height}}}")).contains("'height':1");
    sync.join();
    assertThat(peer.texts(peer.self)).containsExactly("first");

    chain.fail(Fault.NONE);
    await().atMost(PATIENCE).until(() -> home.query(ANN, "{Note{text}}").contains(SECRET));
    peer.awaitTexts(peer.self, SECRET);
    sendAll(home, docId, cid)
        .forEach((way, response) ->
            assertThat(response.join().body()).as(way).doesNotContain("SourceHub", "errors"));
    assertThat(root.resolve("export")).content().contains(SECRET);
    assertThat(home.texts(BOB)).isEmpty();
  }

  /** Sends the owner's requests concurrently, because each may have to wait for its timeout. */
  private Map<String, CompletableFuture<HttpResponse<String>>> sendAll(
      ChainNode home, String docId, String cid) {
    Map<String, CompletableFuture<HttpResponse<String>>> responses = new TreeMap<>();
    Map.of(
            "query", "{Note{text}}",
            "filter", "{_count(Note:{filter:{text:{_like:'con%'}}})}",
            "commits", "{commits{delta}}",
            "past state", "{Note(cid:'" + cid + "'){text}}",
            "view", "{Texts{text}}",
            "mutation", "mutation{update_Note(docID:'" + docId + "',input:{title:'t'}){text}}")
        .forEach((way, graphql) ->
            responses.put(
                way,
                ChainNode.send(home.request(ANN, "POST", "/graphql", ChainNode.body(graphql)))));
    for (String path :
        List.of(
            "/collections/Note",
            "/collections/Note/" + docId,
            "/changes?include=after,delta,block",
            "/changes/snapshot?collections=Note")) {
      responses.put(path, ChainNode.send(home.request(ANN, "GET", path, "")));
    }
    for (String file : List.of("export", "history")) {
      String body =
          ChainNode.JSON
              .createObjectNode()
              .put("filepath", root.resolve(file).toString())
              .put("history", file.equals("history"))
              .toString();
      responses.put(file, ChainNode.send(home.request(ANN, "POST", "/backup/export", body)));
    }
    return responses;
  }
}
