package io.defradb.node.sourcehub;

import static io.defradb.node.sourcehub.ChainNode.ANN;
import static io.defradb.node.sourcehub.ChainNode.BOB;
import static io.defradb.node.sourcehub.ChainNode.PATIENCE;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.acp.NodeAccess;
import io.defradb.http.login.LoginSettings;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.FileKeyring;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.TestNodes;
import io.defradb.sourcehub.chain.TestChain;
import java.net.http.HttpRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One node whose documents a chain protects. */
class SourceHubTest extends ChainTests {
  private ChainNode start(Duration cacheTime, String furtherFields) {
    ChainNode node = node();
    node.start(node.config("source-hub", false, true, cacheTime));
    return node.addNotes(node.addPolicy(), furtherFields);
  }

  private ChainNode start() {
    return start(Duration.ofMinutes(10), "");
  }

  private static HttpRequest.Builder inTransaction(ChainNode node, String id, String graphql) {
    return node.request(ANN, "POST", "/graphql", ChainNode.body(graphql))
        .header("x-defradb-tx", id);
  }

  @Test
  void givenALongCacheTime_whenRightsChangeOnThisNode_thenTheyHoldAtOnce() {
    ChainNode node = start();
    String docId = node.create(ANN, "mine");
    node.create(NOBODY, "public");
    assertThat(chain.objects()).containsExactly(docId);
    assertThat(node.texts(ANN)).containsExactlyInAnyOrder("mine", "public");
    assertThat(node.texts(BOB)).containsExactly("public");
    assertThat(node.query(BOB, ChainNode.creation("mine"))).contains("already registered");
    assertThat(
            node.call(
                    BOB,
                    "POST",
                    "/acp/document/relationship",
                    ChainNode.relationship(docId, "reader", BOB.did()))
                .body())
        .contains("SourceHub has rejected the command", "UNAUTHORIZED");

    assertThat(node.relate("POST", docId, "reader", BOB)).isEqualTo("{'ExistedAlready':false}");
    assertThat(node.texts(BOB)).containsExactlyInAnyOrder("mine", "public");
    assertThat(node.texts(NOBODY)).containsExactly("public");
    assertThat(node.update(BOB, docId, "text:'his'")).contains("not authorized");

    assertThat(node.relate("DELETE", docId, "reader", BOB)).isEqualTo("{'RecordFound':true}");
    assertThat(node.texts(BOB)).containsExactly("public");
  }

  @Test
  void givenARevocationOnTheChain_thenTheFeedShowsADeleteToTheFormerReaderOnly() {
    ChainNode node = start();
    String docId = node.create(ANN, "mine");
    String path = "/changes?kinds=access&include=after,transitions";
    node.relate("POST", docId, "reader", BOB);
    await().atMost(PATIENCE).until(() -> node.ok(BOB, "GET", path, "").contains("mine"));

    node.relate("DELETE", docId, "reader", BOB);

    await().atMost(PATIENCE).until(() -> node.ok(BOB, "GET", path, "").contains("'op':'delete'"));
    assertThat(node.ok(BOB, "GET", path, "")).contains(docId).doesNotContain("mine");
    assertThat(node.ok(ANN, "GET", path, "")).doesNotContain("'op':'delete'");
    assertThat(node.ok(NOBODY, "GET", path, "")).doesNotContain(docId);
  }

  @Test
  void givenAThousandDocuments_whenTheyAreListed_thenAHandfulOfCallsDecide() {
    ChainNode node = start();
    String inputs =
        IntStream.range(0, 1000)
            .mapToObj(i -> "{text:'n" + i + "'}")
            .collect(Collectors.joining(","));
    assertThat(node.query(ANN, "mutation{create_Note(input:[" + inputs + "]){_docID}}"))
        .doesNotContain("error");
    assertThat(chain.objects()).hasSize(1000);

    int before = chain.calls().size();
    assertThat(node.texts(ANN)).hasSize(1000);
    assertThat(node.texts(ANN)).hasSize(1000);
    assertThat(chain.calls().stream().skip(before))
        .containsExactly("FilterRelationships", "Policy", "VerifyAccessRequest");
    assertThat(node.texts(BOB)).isEmpty();
    assertThat(chain.calls()).as("read, update and delete for the stranger").hasSize(before + 6);
  }

  @Test
  void givenACreationInATransaction_whenItIsRolledBack_thenNothingIsStoredRegisteredOrPaid() {
    ChainNode node = start();
    long balance = chain.balance(node.account);
    String id = ChainNode.value(node.ok(ANN, "POST", "/tx", ""), "id");
    ChainNode.send(inTransaction(node, id, ChainNode.creation("draft"))).join();
    assertThat(ChainNode.send(inTransaction(node, id, "{Note{text}}")).join().body())
        .contains("draft");
    assertThat(ChainNode.send(node.request(ANN, "DELETE", "/tx/" + id, "")).join().statusCode())
        .isEqualTo(200);

    assertThat(node.texts(node.self)).isEmpty();
    assertThat(chain.objects()).isEmpty();
    assertThat(chain.balance(node.account)).isEqualTo(balance);
  }

  @Test
  void givenATransactionWithANewDocument_whenTheChainFailsAtItsCommit_thenNothingIsStored()
      throws Exception {
    ChainNode node = start();
    String id = ChainNode.value(node.ok(ANN, "POST", "/tx", ""), "id");
    ChainNode.send(inTransaction(node, id, ChainNode.creation("draft"))).join();
    chain.fail(TestChain.Fault.ERRORS);

    assertThat(node.call(ANN, "POST", "/tx/" + id, "").body()).contains("SourceHub is unavailable");
    assertThat(node.texts(node.self)).isEmpty();
  }

  @Test
  void
      givenAnUnconfirmedRegistration_whenTheNodeIsKilled_thenTheDocumentWasNeverOpenAndOnlyItsOwnerCanRepeatIt()
          throws Exception {
    ChainNode node = node().startProgram(false);
    node.addNotes(node.addPolicy(), "");
    node.create(ANN, "confirmed");
    chain.halt(true);
    var creation =
        ChainNode.send(
            node.request(
                ANN, "POST", "/graphql", ChainNode.body(ChainNode.creation("unconfirmed"))));
    await().atMost(PATIENCE).until(() -> chain.mempoolSize() == 1);
    assertThat(node.texts(NOBODY)).isEmpty();
    assertThat(node.ok(NOBODY, "GET", "/changes?include=after", "")).doesNotContain("confirmed");
    node.close();
    assertThat(creation).failsWithin(PATIENCE);

    node.start(node.config("source-hub", false, false, ChainNode.CACHE_TIME));
    assertThat(node.texts(node.self)).containsExactly("confirmed");
    chain.halt(false);
    await().atMost(PATIENCE).until(() -> chain.objects().size() == 2);
    assertThat(node.query(BOB, ChainNode.creation("unconfirmed"))).contains("already registered");
    node.create(ANN, "unconfirmed");
    assertThat(node.texts(ANN)).containsExactlyInAnyOrder("confirmed", "unconfirmed");
    assertThat(node.texts(NOBODY)).isEmpty();
  }

  @Test
  void givenAFieldWithAPolicy_thenTheChainDecidesWhoReadsAndUpdatesIt() {
    ChainNode node = start(Duration.ofMinutes(10), "cost: Int @permission(read: 'audit')");
    String docId =
        ChainNode.value(
            node.query(ANN, "mutation{create_Note(input:{text:'a',cost:7001}){_docID}}"), "_docID");
    node.relate("POST", docId, "editor", BOB);
    String all = "{Note{text cost} _count(Note:{filter:{cost:{_gt:0}}})}";

    assertThat(node.query(BOB, all))
        .isEqualTo("{'data':{'Note':[{'cost':null,'text':'a'}],'_count':0}}");
    assertThat(node.ok(BOB, "GET", "/changes?include=after", ""))
        .contains("'text':'a'")
        .doesNotContain("'cost':7001");
    assertThat(node.update(BOB, docId, "cost:1")).contains("not authorized to update the field");

    node.relate("POST", docId, "auditor", BOB);
    assertThat(node.query(BOB, all))
        .isEqualTo("{'data':{'Note':[{'cost':7001,'text':'a'}],'_count':1}}");
    assertThat(node.update(BOB, docId, "cost:1")).doesNotContain("error");
    assertThat(
            node.call(
                    ANN,
                    "POST",
                    "/schema",
                    "extend type Note { tax: Int @permission(read: 'unknown') }")
                .body())
        .contains("missing required permission");
  }

  @Test
  void givenTheTokensOnTheChain_thenNoneIsAcceptedByTheNode() {
    ChainNode node = start();
    node.create(ANN, "mine");
    String withoutAccount =
        BearerTokens.mint(ANN.identity(), node.host(), Instant.now(), BearerTokens.LIFETIME);
    var unauthorized =
        node.request(NOBODY, "POST", "/graphql", ChainNode.body(ChainNode.creation("other")))
            .header("Authorization", withoutAccount);
    assertThat(ChainNode.send(unauthorized).join().body())
        .contains("--source-hub-address", node.account);

    assertThat(chain.publishedTokens()).hasSize(1);
    var replay =
        node.request(NOBODY, "GET", "/collections/Note", "")
            .header("Authorization", chain.publishedTokens().get(0));
    assertThat(ChainNode.send(replay).join().statusCode()).isEqualTo(403);
  }

  @Test
  void givenSourceHub_whenItsKeyIsMissingOrAFleetIsWanted_thenTheErrorSaysSo() {
    ChainNode node = node().start();
    assertThat(node.call(ANN, "POST", "/fleet/apply", "name: plants").body())
        .contains("a fleet has its own access control");
    node.close();

    new FileKeyring(root.resolve("node0/keys"), TestNodes.SECRET, new SecureRandom())
        .delete("account");
    assertThatThrownBy(node::start)
        .hasMessageContaining("the keyring lacks the key of the SourceHub account");
  }

  @Test
  void givenAnOwnerWhoseRoleOnlyReads_thenTheChainIsNotAskedToShareTheDocument() {
    ChainNode node = node();
    NodeConfig open = node.config("source-hub", false, true, ChainNode.CACHE_TIME);
    NodeConfig.Api api =
        open.api()
            .with(
                new LoginSettings(true, Duration.ofHours(1), null, null, List.of(), false, null),
                null);
    var acp =
        new NodeConfig.Acp(
            true,
            "source-hub",
            ANN.identity(),
            NodeAccess.Scope.NODE,
            open.acp().sourceHub(),
            false);
    node.start(
        new NodeConfig(
            open.rootDirectory(), api, open.store(), open.keys(), open.net(), acp, 5, true, null));
    node.addNotes(node.addPolicy(), "");
    node.ok(ANN, "PUT", "/roles/clerk", "{'read':['Note'],'write':['Note']}");
    node.ok(ANN, "POST", "/roles/clerk/principals", "{'principal':'" + BOB.did() + "'}");
    String grant = ChainNode.relationship(node.create(BOB, "his"), "reader", ANN.did());

    node.ok(ANN, "PUT", "/roles/clerk", "{'read':['Note']}");

    assertThat(node.call(BOB, "POST", "/acp/document/relationship", grant).body()).contains("role");
    assertThat(chain.publishedTokens()).hasSize(1);
    assertThat(node.texts(BOB)).containsExactly("his");
    assertThat(node.texts(ANN)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"source-hub,none", "source-hub,local", "local,source-hub"})
  void givenProtectedDocuments_whenAnotherAccessControlIsConfigured_thenTheNodeDoesNotStart(
      String first, String second) {
    ChainNode node = node();
    node.start(node.config(first, false, false, ChainNode.CACHE_TIME))
        .addNotes(node.addPolicy(), "")
        .create(ANN, "mine");
    node.close();

    assertThatThrownBy(() -> node.start(node.config(second, false, false, ChainNode.CACHE_TIME)))
        .hasMessageContainingAll("another access control protects", "sourcehub:" + TestChain.ID);
    assertThat(node.start(node.config(first, false, false, ChainNode.CACHE_TIME)).texts(ANN))
        .containsExactly("mine");
  }
}
