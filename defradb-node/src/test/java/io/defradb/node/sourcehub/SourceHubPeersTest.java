package io.defradb.node.sourcehub;

import static io.defradb.node.sourcehub.ChainNode.ANN;
import static io.defradb.node.sourcehub.ChainNode.BOB;
import static io.defradb.node.sourcehub.ChainNode.PATIENCE;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes that share a chain. With {@code -Dreference=<program>}, one of them is the Go node. */
class SourceHubPeersTest extends ChainTests {
  private ChainNode reference() throws IOException {
    assumeTrue(!System.getProperty("reference", "").isEmpty(), "no -Dreference=<program>");
    return node().startProgram(true);
  }

  /** Changes a public document until the peer shows it, and so has had all earlier changes. */
  private static void awaitDelivery(ChainNode home, ChainNode peer, String docId, String title) {
    var attempts = new AtomicInteger();
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          home.update(NOBODY, docId, "title:'" + title + attempts.incrementAndGet() + "'");
          return peer.query(NOBODY, "{Note{title}}").contains(title);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "false,false,replicator",
    "false,false,subscription",
    "false,true,replicator",
    "false,true,subscription",
    "true,false,subscription" // the Go node sends every change to the target of a replicator
  })
  void
      givenThePolicyOfAPeer_whenDocumentsAreReplicated_thenOnlyReadersGetThemAndRevocationsHoldOnBoth(
          boolean isHomeReference, boolean isPeerReference, String way) throws IOException {
    ChainNode first = isHomeReference || isPeerReference ? reference() : node().start();
    ChainNode second = node().start(first.peerAddress());
    ChainNode home = isPeerReference ? second : first;
    ChainNode peer = isPeerReference ? first : second;
    String policyId = peer.addPolicy();
    home.addNotes(policyId, "");
    peer.addNotes(policyId, "");
    String open = home.create(NOBODY, "public");
    if (way.equals("replicator")) {
      home.replicateTo(peer);
    } else {
      peer.ok(ANN, "POST", "/p2p/collections", "['Note']");
    }
    awaitDelivery(home, peer, open, "connected");
    home.create(ANN, "private");
    String shared = home.create(ANN, "shared");
    awaitDelivery(home, peer, open, "created");
    assertThat(peer.texts(ANN)).containsExactly("public");

    home.relate("POST", shared, "reader", peer.self);
    peer.awaitTexts(ANN, "public", "shared");
    assertThat(peer.texts(BOB)).containsExactly("public");

    assertThat(peer.relate("POST", shared, "reader", BOB)).isEqualTo("{'ExistedAlready':false}");
    home.awaitTexts(BOB, "public", "shared");
    assertThat(home.update(ANN, shared, "text:'changed'")).doesNotContain("error");
    peer.awaitTexts(BOB, "public", "changed");

    assertThat(home.relate("DELETE", shared, "reader", BOB)).isEqualTo("{'RecordFound':true}");
    peer.awaitTexts(BOB, "public");
    home.relate("DELETE", shared, "reader", peer.self);
    assertThat(home.update(ANN, shared, "text:'after the revocation'")).doesNotContain("error");
    awaitDelivery(home, peer, open, "revoked");
    assertThat(peer.texts(ANN)).containsExactlyInAnyOrder("public", "changed");
  }

  @Test
  void givenASubscriberWithoutRights_thenNoCommitReachesItByGossip() {
    ChainNode home = node().start();
    ChainNode peer = node().start(home.peerAddress());
    String policyId = home.addPolicy();
    home.addNotes(policyId, "");
    peer.addNotes(policyId, "").ok(ANN, "POST", "/p2p/collections", "['Note']");
    String open = home.create(NOBODY, "public");
    awaitDelivery(home, peer, open, "connected");

    home.update(ANN, home.create(ANN, "private"), "text:'guessable'");
    awaitDelivery(home, peer, open, "later");

    var metrics = HttpRequest.newBuilder(URI.create("http://" + home.host() + "/metrics"));
    assertThat(ChainNode.send(metrics).join().body()).contains("defradb_gossip_sent_total 0.0");
  }

  @Test
  void givenAGrantThroughAnotherNode_thenTheFeedAndTheReplicatorDeliverTheDocumentAndItsKeys() {
    ChainNode home = node().start();
    ChainNode peer = node().start();
    String policyId = home.addPolicy();
    String cost = "cost: Int @permission(read: 'audit')";
    home.addNotes(policyId, cost).replicateTo(peer.addNotes(policyId, cost));
    String docId =
        ChainNode.value(
            home.query(ANN, "mutation{create_Note(input:{text:'a',cost:7001}){_docID}}"), "_docID");

    peer.relate("POST", docId, "reader", BOB);
    await()
        .atMost(PATIENCE)
        .until(() -> home.ok(BOB, "GET", "/changes?kinds=access", "").contains(docId));

    peer.relate("POST", docId, "reader", peer.self);
    peer.awaitTexts(ANN, "a");
    assertThat(peer.query(ANN, "{Note{cost}}")).contains("'cost':null");

    peer.relate("POST", docId, "auditor", peer.self);
    await().atMost(PATIENCE).until(() -> peer.query(ANN, "{Note{cost}}").contains("7001"));
    assertThat(peer.query(BOB, "{Note{cost}}")).contains("'cost':null");
  }

  @Test
  void givenAChangeOnAPeer_thenTheCreatingNodeAppliesItOnlyIfThatPeerMayUpdate() {
    ChainNode home = node().start();
    ChainNode peer = node().start();
    String policyId = home.addPolicy();
    home.addNotes(policyId, "").replicateTo(peer.addNotes(policyId, ""));
    peer.replicateTo(home);
    Map<String, String> docIds = new TreeMap<>();
    for (String relation : List.of("reader", "editor")) {
      docIds.put(relation, home.create(ANN, relation));
      home.relate("POST", docIds.get(relation), "reader", home.self);
      home.relate("POST", docIds.get(relation), relation, peer.self);
    }
    peer.awaitTexts(ANN, "reader", "editor");

    peer.update(ANN, docIds.get("reader"), "text:'by a reader'");
    peer.update(ANN, docIds.get("editor"), "text:'by an editor'");
    await()
        .atMost(PATIENCE)
        .until(() -> peer.ok(ANN, "GET", "/p2p/status", "").contains(docIds.get("reader")));
    home.awaitTexts(ANN, "reader", "by an editor");
  }

  @Test
  void givenADocumentOfANodeWithoutTheChain_whenItsOwnerFetchesIt_thenItIsRegistered() {
    ChainNode home = node().start();
    home.addNotes(home.addPolicy(), "");
    ChainNode old = node();
    old.start(old.config("local", true, true, ChainNode.CACHE_TIME)).addNotes(old.addPolicy(), "");
    String docId = old.create(ANN, "mine");
    old.relate("POST", docId, "reader", home.self);
    String cid =
        ChainNode.value(old.query(ANN, "{latestCommits(docID:'" + docId + "'){cid}}"), "cid");

    home.ok(
        ANN,
        "POST",
        "/p2p/documents/fetch",
        "{'Info':%s,'Collection':'Note','Documents':[{'DocID':'%s','Heads':['%s']}]}"
            .formatted(old.ok(ANN, "GET", "/p2p/info", ""), docId, cid));

    assertThat(home.texts(ANN)).containsExactly("mine");
    assertThat(home.texts(NOBODY)).isEmpty();
  }
}
