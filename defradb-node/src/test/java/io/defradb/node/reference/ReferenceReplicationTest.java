package io.defradb.node.reference;

import static io.defradb.node.reference.MixedFleet.PATIENCE;
import static io.defradb.node.reference.MixedFleet.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.reference.MixedFleet.Peer;
import io.defradb.node.testing.StaffNode;
import io.defradb.node.testing.TestNodes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replicates documents between this node and the reference, given as {@code -Dreference=<path>}.
 * {@code isReference} selects which one writes.
 */
@Timeout(400)
@Tag("slow")
class ReferenceReplicationTest {
  private static final int BURST = 500;

  @TempDir Path root;
  private MixedFleet fleet;

  @BeforeEach
  void open() {
    fleet = new MixedFleet(root);
  }

  @AfterEach
  void close() throws InterruptedException {
    if (fleet != null) {
      fleet.close();
    }
  }

  /** Changes the document until the reader has the newest state, because gossip is best effort. */
  private static void updateUntilReceived(Peer writer, String docId, Peer reader) {
    int[] n = {0};
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          String newest = "\"n\":" + n[0] + ",";
          boolean isReceived = n[0] > 0 && reader.users().toString().contains(newest);
          if (!isReceived) {
            writer.update(docId, "{n:" + ++n[0] + "}");
          }
          return isReceived;
        });
  }

  private static String users(int count, String prefix) {
    var inputs = new StringBuilder("[");
    for (int i = 0; i < count; i++) {
      inputs.append("{name:\"").append(prefix).append(i).append("\"},");
    }
    return inputs.append(']').toString();
  }

  @Test
  void givenConcurrentEditsAndCounters_whenReplicatedBothWays_thenValuesAndCidsAreEqual()
      throws Exception {
    Peer reference = fleet.reference();
    Peer ours = fleet.startNode();
    ours.replicateTo(reference);
    reference.replicateTo(ours);
    String docId = ours.create("{name:\"x\",n:1,points:10}");
    awaitEqual(ours, reference);
    for (int i = 0; i < 5; i++) {
      // one after the other: the reference counts some concurrent increments twice
      ours.update(docId, "{points:1}");
      awaitEqual(ours, reference);
      reference.update(docId, "{points:-3}");
      awaitEqual(ours, reference);
    }
    assertThat(ours.users()).singleElement().asString().contains("\"points\":0");
    String other = ours.create("{name:\"y\"}");
    awaitEqual(ours, reference);
    for (int i = 0; i < 5; i++) {
      ours.update(other, "{n:" + i + ",name:\"ours\"}");
      reference.update(other, "{n:" + (100 + i) + ",name:\"reference\"}");
    }
    awaitEqual(ours, reference);
  }

  @Test
  void givenBlocksThatAreRebuiltAfterARestart_whenTheReferenceFetchesThem_thenItVerifiesThem()
      throws Exception {
    Peer reference = fleet.reference();
    Peer ours = fleet.startNode();
    String docId = ours.create(users(50, "u"));
    ours.update(docId, "{n:1,points:2}");
    ours.update(docId, "{name:\"ü\",points:-1}");
    ours.delete(ours.create("{name:\"deleted\"}"));
    ours.stop(); // no block stays in a cache
    ours.start();

    ours.replicateTo(reference);
    awaitEqual(ours, reference);

    JsonNode commits = reference.graphql("{commits(fieldName:\"_C\"){cid signature{identity}}}");
    assertThat(commits.get("commits")).hasSize(54);
    for (JsonNode commit : commits.get("commits")) {
      byte[] key = Base64.getDecoder().decode(commit.at("/signature/identity").asText());
      String query = "?type=secp256k1&public-key=" + new String(key, StandardCharsets.US_ASCII);
      String path = "/block/verify-signature" + query + "&cid=" + commit.get("cid").asText();
      reference.send("GET", path, "");
    }
  }

  @Test
  void givenOneSignaturePerCommit_whenReplicatedToTheReference_thenItAcceptsAndExtendsTheCommits()
      throws Exception {
    Peer reference = fleet.reference();
    Peer ours = fleet.signingWholeCommits();
    String docId = ours.create("{name:\"x\",n:1,points:10}");
    assertThat(ours.commits()).hasSize(4).filteredOn(it -> it.contains("ES256K")).hasSize(1);

    ours.replicateTo(reference);
    reference.replicateTo(ours);
    awaitEqual(ours, reference);
    reference.update(docId, "{n:2,points:1}");
    awaitEqual(ours, reference);
    assertThat(ours.users()).singleElement().asString().contains("\"n\":2", "\"points\":11");
  }

  @ParameterizedTest(name = "by gossip: {0}")
  @ValueSource(booleans = {false, true})
  void givenTheRecordsOfASink_whenTheReferenceReceivesThem_thenItsUpdatesComeBack(boolean isGossip)
      throws Exception {
    Peer reference = fleet.reference();
    Peer ours = fleet.startNode(reference);
    reference.replicateTo(ours);
    if (isGossip) {
      reference.post("/p2p/collections", "[\"User\"]");
      updateUntilReceived(ours, ours.create("{name:\"first\",n:0}"), reference);
    } else {
      ours.replicateTo(reference);
    }

    ours.post(
        "/ingest",
        """
        {"position": {"sink": "s", "clusterId": "c", "topic": "t", "topicId": "i", "partition": 0},
         "operations": [
          {"op": "upsert", "collection": "User", "offset": 0, "key": {"name": "a"},
           "document": {"n": 1}, "increments": {"points": 5}},
          {"op": "upsert", "collection": "User", "offset": 1, "key": {"name": "b"},
           "document": {"n": 2}}]}
        """);
    awaitEqual(ours, reference);
    String docId =
        reference.graphql("{User(filter:{name:{_eq:\"a\"}}){_docID}}").findPath("_docID").asText();
    reference.update(docId, "{n:3,points:1}");

    awaitEqual(ours, reference);
    assertThat(ours.users()).anyMatch(user -> user.contains("\"n\":3,\"name\":\"a\",\"points\":6"));
    String history = "{commits(docID:\"" + docId + "\",fieldName:\"_C\"){signature{type}}}";
    assertThat(reference.graphql(history).findValues("signature"))
        .extracting(JsonNode::isNull)
        .containsExactlyInAnyOrder(true, false, false);
  }

  @Test
  void givenAFleet_whenReferenceNodesReplicateWithItsHub_thenOnlyTheListedOneExchangesDocuments()
      throws Exception {
    Peer listed = fleet.reference();
    Peer stranger = fleet.reference();
    Peer hub = fleet.startNode();
    hub.post(
        "/fleet/apply",
        """
        name: plants
        schema: '%s'
        peers: [{id: %s, name: reference, role: device}]
        """
            .formatted(MixedFleet.SDL, listed.info().get("ID").asText()));
    stranger.create("{name:\"stranger\"}");
    stranger.post("/p2p/collections", "[\"User\"]");
    stranger.replicateTo(hub);
    hub.replicateTo(stranger);
    hub.replicateTo(listed);
    listed.replicateTo(hub);

    String docId = hub.create("{name:\"hub\"}");
    listed.create("{name:\"listed\"}");
    awaitEqual(hub, listed);
    listed.update(docId, "{n:2}");
    awaitEqual(hub, listed);

    await().atMost(PATIENCE).until(() -> hub.countRejectedConnections() > 0);
    assertThat(hub.users()).hasSize(2).noneMatch(user -> user.contains("stranger"));
    assertThat(stranger.users()).singleElement().asString().contains("stranger");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenABurstAndALargeValue_whenReplicated_thenNothingIsMissing(boolean isReference)
      throws Exception {
    Peer writer = fleet.node(isReference);
    Peer reader = fleet.node(!isReference);
    writer.create(users(120, "before"));
    writer.replicateTo(reader);
    writer.create(users(BURST, "u"));
    writer.create("{name:\"" + "v".repeat(1 << 20) + "\"}");
    writer.create("{name:\"" + "v".repeat(1_000_000) + "\"}");
    await().atMost(PATIENCE).until(() -> reader.count() == writer.count());
    assertThat(reader.users().equals(writer.users())).isTrue();
    assertThat(reader.commits().equals(writer.commits())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAReaderThatFallsDuringWrites_whenItIsBack_thenNothingIsMissing(boolean isReference)
      throws Exception {
    Peer writer = fleet.node(isReference);
    Peer reader = fleet.node(!isReference);
    writer.replicateTo(reader);
    String docId = writer.create("{name:\"x\"}");
    awaitEqual(writer, reader);
    CompletableFuture<Void> writes =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < 60; i++) {
            writer.create("{name:\"u" + i + "\"}");
            writer.update(docId, "{n:" + i + "}");
          }
        });
    await().atMost(PATIENCE).until(() -> writer.count() > 10);
    reader.stop();
    writes.get();
    reader.start();
    awaitEqual(writer, reader);
  }

  /**
   * Commits that this node has not pushed are in its log; the reference stores only earlier
   * failures.
   */
  @Test
  void givenAWriterOfOursThatStops_whenItIsBack_thenNothingIsMissing() throws Exception {
    Peer reader = fleet.reference();
    Peer writer = fleet.startNode();
    writer.replicateTo(reader);
    writer.create(users(200, "u"));
    writer.stop();
    writer.start();
    awaitEqual(writer, reader);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenADeleteAndALateUpdate_whenTheyMeet_thenTheDocumentStaysDeleted(boolean isReference)
      throws Exception {
    Peer one = fleet.node(isReference);
    Peer other = fleet.node(!isReference);
    one.replicateTo(other);
    other.replicateTo(one);
    String docId = one.create("{name:\"x\",n:1}");
    awaitEqual(one, other);
    other.stop();
    one.delete(docId);
    await()
        .atMost(PATIENCE)
        .until(
            () -> one.sendRequest("GET", "/p2p/replicators", "").body(),
            body -> body.contains("\"Status\":1"));
    one.stop();
    other.start();
    other.update(docId, "{n:7}");
    one.start();
    awaitEqual(one, other);
    assertThat(one.users()).singleElement().asString().contains("\"_deleted\":true");
    assertThat(other.count()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAReplicator_whenDeletedAndSetAgain_thenWhatWasMissedArrives(boolean isReference)
      throws Exception {
    Peer writer = fleet.node(isReference);
    Peer reader = fleet.node(!isReference);
    writer.create(users(BURST, "u"));
    writer.replicateTo(reader);
    await().atMost(PATIENCE).until(() -> reader.count() > 0);
    writer.replicateNoMoreTo(reader);
    assertThat(writer.sendRequest("GET", "/p2p/replicators", "").body().strip()).isIn("[]", "null");
    writer.create("{name:\"missed\"}");
    writer.replicateTo(reader);
    awaitEqual(writer, reader);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenABurstOfDocuments_whenSentByGossip_thenAllArrive(boolean isReference) throws Exception {
    Peer writer = fleet.node(isReference);
    Peer reader = fleet.node(!isReference, writer);
    String first = writer.create("{name:\"first\"}");
    reader.post("/p2p/collections", "[\"User\"]");
    updateUntilReceived(writer, first, reader);
    writer.create(users(500, "u"));
    await().atMost(PATIENCE).until(() -> reader.users().size() == 501);
  }

  /** The reference traverses the whole history for each commit that it receives. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAFollowedDocument_whenUpdatedAThousandTimesInARow_thenAllOfItArrives(
      boolean isByCollection) throws Exception {
    Peer writer = fleet.startNode();
    Peer reader = fleet.reference(writer);
    String docId = writer.create("{name:\"busy\"}");
    if (isByCollection) {
      reader.post("/p2p/collections", "[\"User\"]");
    } else {
      reader.post("/p2p/documents", "[\"" + docId + "\"]");
    }
    updateUntilReceived(writer, docId, reader);
    String update = "mutation{update_User(docID:\"%s\",input:{n:%d}){_docID}}";
    for (int i = 0; i < 1_000; i++) {
      writer.graphql(update.formatted(docId, i));
    }
    awaitEqual(writer, reader);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenOneFollowedDocument_whenItAndAnotherChange_thenOnlyItArrives(boolean isReference)
      throws Exception {
    Peer writer = fleet.node(isReference);
    Peer reader = fleet.node(!isReference, writer);
    String followed = writer.create("{name:\"followed\"}");
    String other = writer.create("{name:\"other\"}");
    reader.post("/p2p/documents", "[\"" + followed + "\"]");
    writer.update(other, "{n:1}");
    updateUntilReceived(writer, followed, reader);
    assertThat(reader.users()).singleElement().asString().contains("followed");
  }

  /** The reference knows no subnets. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAWriterInASubnet_whenTheReferenceFollows_thenItReceivesChanges(boolean isByCollection)
      throws Exception {
    Peer writer = fleet.startNode(new NodeConfig.Topics("north", 100));
    Peer reader = fleet.reference(writer);
    String docId = writer.create("{name:\"x\"}");
    if (isByCollection) {
      reader.post("/p2p/collections", "[\"User\"]");
    } else {
      reader.post("/p2p/documents", "[\"" + docId + "\"]");
    }
    updateUntilReceived(writer, docId, reader);
    awaitEqual(writer, reader);
  }

  @Test
  void givenDocumentsWithoutATopic_whenTheReferenceChangesThem_thenTheyAreFetched()
      throws Exception {
    Peer writer = fleet.reference();
    Peer reader = fleet.startNode(new NodeConfig.Topics("", 0), writer);
    List<String> docIds = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      docIds.add(writer.create("{name:\"u" + i + "\"}"));
    }
    String named = "[\"" + String.join("\",\"", docIds) + "\"]";
    reader.post("/p2p/documents", named);
    reader.post(
        "/p2p/documents/sync",
        "{\"collectionName\":\"User\",\"docIDs\":" + named + ",\"timeout\":\"60s\"}");
    awaitEqual(writer, reader);
    docIds.forEach(docId -> writer.update(docId, "{n:7}"));
    awaitEqual(writer, reader);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAFieldAddedOnBothSides_whenItIsSet_thenItArrives(boolean isReference) throws Exception {
    Peer writer = fleet.node(isReference);
    Peer reader = fleet.node(!isReference);
    writer.replicateTo(reader);
    String docId = writer.create("{name:\"x\"}");
    awaitEqual(writer, reader);
    String patch =
        "{\"Patch\":\"[{\\\"op\\\":\\\"add\\\",\\\"path\\\":\\\"/User/Fields/-\\\","
            + "\\\"value\\\":{\\\"Name\\\":\\\"mail\\\",\\\"Kind\\\":\\\"String\\\"}}]\","
            + "\"SetAsDefaultVersion\":true}";
    writer.send("PATCH", "/schema", patch);
    reader.send("PATCH", "/schema", patch);
    writer.update(docId, "{mail:\"a@b\"}");
    reader.stop();
    writer.update(docId, "{mail:\"c@d\"}"); // some are pushed again with the version's ID
    reader.start();
    await()
        .atMost(PATIENCE)
        .until(() -> reader.graphql("query{User{mail}}").toString().contains("c@d"));
    awaitEqual(writer, reader);
  }

  /**
   * From the twentieth commit on, a field of the reference links to other fields' heads as well as
   * its own.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenACollectionOfManyFields_whenReplicatedBothWays_thenDocumentsAreEqual(
      boolean isReference) throws Exception {
    Peer one = fleet.node(isReference);
    Peer other = fleet.node(!isReference);
    List<String> names = IntStream.range(10, 40).mapToObj(i -> "f" + i).toList();
    String fields = String.join(" ", names);
    for (Peer peer : List.of(one, other)) {
      peer.post("/schema", "type Wide {" + String.join(": Int ", names) + ": Int}");
    }
    one.replicateTo(other, "Wide");
    other.replicateTo(one, "Wide");
    String all = String.join(": 1, ", names) + ": 1";
    String docId =
        one.graphql("mutation{create_Wide(input:{" + all + "}){_docID}}")
            .at("/create_Wide/0/_docID")
            .asText();
    String query = "query{Wide{" + fields + "}}";
    for (int i = 2; i < 6; i++) {
      Peer writer = i % 2 == 0 ? other : one;
      await().atMost(PATIENCE).until(() -> one.graphql(query).equals(other.graphql(query)));
      String changed = "{f10:" + i + ",f11:" + i + ",f30:" + i + "}";
      writer.graphql(
          "mutation{update_Wide(docID:\"" + docId + "\",input:" + changed + "){_docID}}");
      assertThat(writer.graphql(query).at("/Wide/0/f10").asInt()).isEqualTo(i);
    }
    await().atMost(PATIENCE).until(() -> one.graphql(query).equals(other.graphql(query)));
    assertThat(one.graphql(query).at("/Wide/0/f10").asInt()).isEqualTo(5);
    awaitEqual(one, other);
  }

  /** The nodes of a fleet are patched one after the other. */
  @Test
  void givenAFieldThatIsSetBeforeOursHasIt_whenItIsAdded_thenItsValueIsThere() throws Exception {
    Peer writer = fleet.reference();
    Peer reader = fleet.startNode();
    writer.replicateTo(reader);
    String patch =
        "{\"Patch\":\"[{\\\"op\\\":\\\"add\\\",\\\"path\\\":\\\"/User/Fields/-\\\","
            + "\\\"value\\\":{\\\"Name\\\":\\\"mail\\\",\\\"Kind\\\":\\\"String\\\"}}]\","
            + "\"SetAsDefaultVersion\":true}";
    writer.send("PATCH", "/schema", patch);
    writer.create("{name:\"x\",mail:\"a@b\"}");
    await().atMost(PATIENCE).until(() -> reader.count() == 1);
    reader.send("PATCH", "/schema", patch);
    await()
        .atMost(PATIENCE)
        .until(() -> reader.graphql("query{User{mail}}").toString().contains("a@b"));
    awaitEqual(writer, reader);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenThreeNodesInALine_whenOneEndWrites_thenTheOtherReads(boolean isReference)
      throws Exception {
    Peer first = fleet.node(isReference);
    Peer middle = fleet.node(!isReference, first);
    Peer last = fleet.node(isReference, middle);
    for (Peer peer : List.of(first, middle, last)) {
      peer.post("/p2p/collections", "[\"User\"]");
    }
    String docId = first.create("{name:\"x\",n:0}");
    updateUntilReceived(first, docId, last);
    awaitEqual(first, last);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenALateJoiner_whenItSyncsADocument_thenItHasItsWholeHistory(boolean isReference)
      throws Exception {
    Peer owner = fleet.node(isReference);
    String docId = owner.create("{name:\"x\",n:1}");
    for (int i = 2; i < 20; i++) {
      owner.update(docId, "{n:" + i + "}");
    }
    Peer late = fleet.node(!isReference, owner);
    String request = "{\"collectionName\":\"User\",\"docIDs\":[\"%s\"],\"timeout\":\"5s\"}";
    await()
        .atMost(PATIENCE)
        .until(() ->
            late.sendRequest("POST", "/p2p/documents/sync", request.formatted(docId)).statusCode()
                == 200);
    awaitEqual(late, owner);
  }

  @Test
  void givenAFilter_whenTheReferenceIsTheTarget_thenItGetsWhatMatchesWithItsWholeHistory()
      throws Exception {
    Peer reference = fleet.reference();
    Peer ours = fleet.startNode();
    String docId = ours.create("{name:\"late\",n:0}");
    ours.create("{name:\"withheld\",n:0}");
    ours.create("{name:\"early\",n:9}");
    ours.post(
        "/p2p/replicators",
        "{\"Info\":"
            + reference.info()
            + ",\"Collections\":[\"User\"],\"Filter\":{\"User\":{\"n\":{\"_gt\":5}}}}");
    for (int i = 1; i < 9; i++) {
      ours.update(docId, "{n:" + i + "}");
    }
    await().atMost(PATIENCE).until(() -> reference.users().toString().contains("\"n\":8"));
    ours.update(docId, "{n:1}");
    await().atMost(PATIENCE).until(() -> reference.users().toString().contains("\"n\":1"));
    ours.delete(docId);
    await().atMost(PATIENCE).until(() -> reference.count() == 1);
    assertThat(reference.users()).hasSize(2);
    assertThat(ours.commits()).containsAll(reference.commits());
  }

  @Test
  void givenAnEncryptedDocument_whenTheReferenceHasNoKeyService_thenOthersStillArrive()
      throws Exception {
    Peer reference = fleet.reference();
    Peer ours = fleet.startNode();
    ours.replicateTo(reference);
    ours.graphql("mutation{create_User(encrypt:true,input:{name:\"secret\"}){_docID}}");
    ours.create("{name:\"open\"}");
    await().atMost(PATIENCE).until(() -> reference.users().toString().contains("open"));
    assertThat(reference.users().toString()).doesNotContain("secret");

    reference.replicateTo(ours);
    reference.graphql("mutation{create_User(encrypt:true,input:{name:\"hidden\"}){_docID}}");
    reference.create("{name:\"shown\"}");
    await().atMost(PATIENCE).until(() -> ours.users().toString().contains("shown"));
    assertThat(ours.users().toString()).doesNotContain("hidden");
  }

  @Test
  void givenTheReferencesTypeWithAKey_whenTwoNodesCreateOneDocument_thenTheirStocksAreAdded()
      throws Exception {
    Peer reference = fleet.reference();
    reference.sendRequest(
        "POST",
        "/schema",
        "type Article { sku: String stock: Int @crdt(type: pncounter) parent: Article }");
    reference.sendRequest(
        "PATCH",
        "/schema",
        """
        {"SetAsDefaultVersion":true,"Patch":
         "[{'op':'add','path':'/Article/Fields/-','value':{'Name':'id','Kind':'String'}}]"}\
        """
            .replace("'", "\\\""));
    String definitions = reference.sendRequest("GET", "/collections?get_inactive=true", "").body();
    String info = reference.sendRequest("GET", "/p2p/info", "").body();

    for (int stock : List.of(19, 38)) {
      Peer ours = fleet.startNode();
      assertThat(ours.sendRequest("POST", "/schema/pull", "{\"Info\":" + info + "}").body())
          .contains("pull from the URL");
      assertThat(
              ours.sendRequest("POST", "/schema/pull", "{\"Definitions\":" + definitions + "}")
                  .body())
          .contains("added");
      ours.sendRequest(
          "POST",
          "/schema",
          "extend type Article @key(fields: [\"sku\"]) @generated(fields: [\"id\"])");
      ours.sendRequest(
          "POST",
          "/collections/Article?upsert=true",
          "[{\"sku\":\"tea\",\"stock\":20},{\"sku\":\"tea\",\"stock\":19}]");
      ours.sendRequest(
          "POST", "/p2p/replicators", "{\"Collections\":[\"Article\"],\"Info\":" + info + "}");

      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(
                      reference
                          .sendRequest(
                              "POST",
                              "/graphql",
                              "{\"query\":\"{Article(filter:{id:{_ne:null}}){stock}}\"}")
                          .body())
                  .contains("[{\"stock\":" + stock + "}]"));
    }
  }

  @Test
  void givenASecretField_whenTheReferenceReceivesTheDocument_thenItShowsAndChangesTheRest()
      throws Exception {
    Peer reference = fleet.reference();
    reference.post("/schema", "type Employee {name: String salary: Int}");
    try (var staff = new StaffNode(TestNodes.networked(root.resolve("staff"), List.of()))) {
      staff.addSchema("type Employee LINK {name: String salary: Int SECRET}");
      staff.relate("POST", staff.create("Employee", "name:'Ann',salary:7000"), "colleague", "*");
      staff.ok("POST", "/p2p/replicators", "{'Info':" + reference.info() + "}");
      await()
          .atMost(PATIENCE)
          .until(
              () ->
                  reference
                      .sendRequest("POST", "/graphql", "{\"query\":\"{Employee{name salary}}\"}")
                      .body(),
              body -> body.contains("\"name\":\"Ann\",\"salary\":null"));
      reference.post(
          "/graphql", "{\"query\":\"mutation{update_Employee(input:{name:\\\"Anna\\\"}){name}}\"}");
      reference.post(
          "/p2p/replicators",
          "{\"Collections\":[\"Employee\"],\"Info\":" + staff.ok("GET", "/p2p/info", "") + "}");
      await()
          .atMost(PATIENCE)
          .until(
              () -> staff.query(StaffNode.OWNER, "{Employee{name salary}}"),
              body -> body.contains("'name':'Anna','salary':7000"));
    }
  }
}
