package io.defradb.node.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.EventReader;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The changes for which a subscription sends events. */
class SubscriptionEventsTest {
  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root.resolve("node")));
    TestNodes.sendRequest(
        node, "POST", "/api/v0/schema", "type Plain {n: Int} type Tree @branchable {n: Int}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void givenABranchableCollection_whenADocumentChanges_thenItsOwnCommitIsNoEvent()
      throws Exception {
    try (var events = new EventReader(node, "subscription {Tree {n}}")) {
      TestNodes.graphql(node, "mutation {create_Tree(input: {n: 1}) {n}}");
      TestNodes.graphql(node, "mutation {delete_Tree {n}}");
      TestNodes.graphql(node, "mutation {create_Tree(input: {n: 2}) {n}}");
      for (int n = 1; n <= 2; n++) {
        assertThat(events.next()).isEqualTo("{\"data\":{\"Tree\":[{\"n\":" + n + "}]}}");
      }
    }
  }

  @Test
  void givenACommitAtAVersionThatIsNotHere_whenItComes_thenItsDocumentIsReported()
      throws Exception {
    String backup =
        "{\"filepath\":\"" + root.resolve("all.car") + "\",\"history\":true,\"partial\":true}";
    String patch =
        "[{'op':'add','path':'/Plain/Fields/-','value':{'Name':'m','Kind':'Int'}}]"
            .replace("'", "\\\"");
    try (var other = DefraNode.start(TestNodes.inMemory(root.resolve("other")));
        var events = new EventReader(node, "subscription {Plain {n}}")) {
      TestNodes.sendRequest(other, "POST", "/api/v0/schema", "type Plain {n: Int}");
      TestNodes.graphql(other, "mutation {create_Plain(input: {n: 1}) {n}}");
      String body = "{\"Patch\":\"" + patch + "\",\"SetAsDefaultVersion\":true}";
      TestNodes.sendRequest(other, "PATCH", "/api/v0/schema", body);
      TestNodes.graphql(other, "mutation {update_Plain(input: {n: 2, m: 3}) {n}}");
      TestNodes.sendRequest(other, "POST", "/api/v0/backup/export", backup);
      TestNodes.sendRequest(node, "POST", "/api/v0/backup/import", backup);
      for (int n = 1; n <= 2; n++) {
        assertThat(events.next()).isEqualTo("{\"data\":{\"Plain\":[{\"n\":" + n + "}]}}");
      }
    }
  }

  @Test
  void givenChangesElsewhereAndDeletes_whenSubscribed_thenNothingIsReportedOfThem()
      throws Exception {
    try (var events = new EventReader(node, "subscription {Plain(filter: {n: {_lt: 3}}) {n}}")) {
      TestNodes.graphql(node, "mutation {create_Tree(input: {n: 1}) {n}}");
      TestNodes.graphql(node, "mutation {create_Plain(input: [{n: 1}, {n: 3}]) {n}}");
      TestNodes.graphql(node, "mutation {delete_Plain {n}}");
      TestNodes.graphql(node, "mutation {create_Plain(input: {n: 2}) {n}}");
      assertThat(events.next()).startsWith("{\"data\":{\"Plain\":[");
      assertThat(events.next()).startsWith("{\"data\":{\"Plain\":[");
      assertThat(events.next()).isEqualTo("{\"data\":{\"Plain\":[{\"n\":2}]}}");
    }
  }

  @Test
  void givenADocId_whenSubscribed_thenOtherDocumentsAreNotSent() throws Exception {
    String created = TestNodes.graphql(node, "mutation {create_Plain(input: {n: 1}) {_docID}}");
    String docId = created.substring(created.indexOf("bae-"), created.lastIndexOf('"'));
    try (var events = new EventReader(node, "subscription {Plain(docID: \"" + docId + "\") {n}}")) {
      TestNodes.graphql(node, "mutation {create_Plain(input: {n: 5}) {n}}");
      TestNodes.graphql(node, "mutation {update_Plain(filter: {n: {_eq: 1}}, input: {n: 2}) {n}}");
      assertThat(events.next()).isEqualTo("{\"data\":{\"Plain\":[]}}");
      assertThat(events.next()).isEqualTo("{\"data\":{\"Plain\":[{\"n\":2}]}}");
    }
  }

  @Test
  @Timeout(120)
  void givenWhatEventsCannotRespect_whenSubscribed_thenItIsRejected() throws Exception {
    assertThat(TestNodes.graphql(node, "subscription {Plain {n} Tree {n}}"))
        .contains("a subscription selects one collection");
    assertThat(TestNodes.graphql(node, "subscription {Plain(groupBy: [n]) {n}}"))
        .contains("leave out cid, groupBy and offset");
  }

  @Test
  void givenASubscription_whenItsCollectionIsDropped_thenItEndsWithAnError() throws Exception {
    try (var events = new EventReader(node, "subscription {Plain {n}}")) {
      TestNodes.sendRequest(node, "DELETE", "/api/v0/collections?name=Plain", "");
      assertThat(events.next()).contains("\"errors\"", "its collection was dropped");
      assertThatThrownBy(events::next).hasMessage("the stream ended");
    }
  }
}
