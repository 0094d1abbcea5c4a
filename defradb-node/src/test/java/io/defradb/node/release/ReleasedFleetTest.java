package io.defradb.node.release;

import static io.defradb.node.release.NodeProgram.CURRENT;
import static io.defradb.node.release.NodeProgram.RELEASE_0_2_0;
import static io.defradb.node.release.NodeProgram.RELEASE_0_3_0;
import static io.defradb.node.release.Replicas.eventually;
import static io.defradb.node.release.Staff.ANN;
import static io.defradb.node.release.Staff.BOB;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A device or a second hub joins a hub of another version, and one of the two is the real program
 * of a release. The tests of one fleet share its nodes, and have types of their own.
 */
@Tag("slow")
@Tag("long")
@ParameterizedClass(name = "a {0} of {1} at a hub of {2}")
@MethodSource("fleets")
record ReleasedFleetTest(String role, NodeProgram joining, NodeProgram founding) {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  private static NodeProcess hub;
  private static NodeProcess member;
  private static List<NodeProcess> hubs;
  private static String memberName;

  static Stream<Arguments> fleets() {
    return NodeProgram.releasesFrom(RELEASE_0_2_0).stream()
        .flatMap(release ->
            Stream.of(
                arguments("device", release, CURRENT),
                arguments("device", CURRENT, release),
                arguments("hub", release, CURRENT),
                arguments("hub", CURRENT, release)));
  }

  @BeforeParameterizedClassInvocation
  static void start(String role, NodeProgram joining, NodeProgram founding) throws Exception {
    Path fleet = folder.resolve(role + "-" + joining + "-" + founding);
    hub = new NodeProcess(founding, fleet.resolve("hub"));
    member = new NodeProcess(joining, fleet.resolve("member"));
    hubs = role.equals("hub") ? List.of(hub, member) : List.of(hub);
    memberName = role + "-1";
    hub.start();
    FleetFile.apply(hub, hubs, "");
    FleetFile.join(member, hub, role, memberName);
  }

  @AfterParameterizedClassInvocation(injectArguments = false)
  static void stop() {
    member.close();
    hub.close();
  }

  @Test
  void givenAFlowUp_whenTheMemberWrites_thenTheHubIsEqualAndShowsNoFault() throws Exception {
    String kept = member.create(NOBODY, "Reading", "name:'kept',count:1");
    String deleted = member.create(NOBODY, "Reading", "name:'deleted',count:2");
    member.update(NOBODY, "Reading", kept, "count:5");
    member.graphql("mutation{delete_Reading(docID:'" + deleted + "'){_docID}}");

    both().awaitEqual(NOBODY, "Reading", "name count", "kept 6");
    // A member of 0.2.0 cannot say what it withholds, which only a later hub knows.
    FleetFile.awaitState(hub, memberName, joining == RELEASE_0_2_0 ? "unknown" : "ok");
  }

  @Test
  void givenAMemberOfAnotherVersion_whenItReports_thenTheHubShowsItsRelease() {
    FleetFile.awaitVersion(hub, memberName, joining.version());
  }

  @Test
  void givenAFilteredFlow_whenBothWrite_thenADeviceHasOnlyTheDocumentsOfItsSite() throws Exception {
    hub.create(NOBODY, "Task", "name:'far',site:'south',count:1");
    String near = hub.create(NOBODY, "Task", "name:'near',site:'north',count:2");
    eventually(() -> member.update(NOBODY, "Task", near, "count:10"));
    member.create(NOBODY, "Task", "name:'own',site:'north',count:3");
    hub.update(NOBODY, "Task", near, "count:100");

    if (isDevice()) {
      Replicas.on(hub).awaitRows(NOBODY, "Task", "name count", "far 1", "near 112", "own 3");
      Replicas.on(member).awaitRows(NOBODY, "Task", "name count", "near 112", "own 3");
    } else {
      both().awaitEqual(NOBODY, "Task", "name count", "far 1", "near 112", "own 3");
    }
  }

  @Test
  void givenWritesAtBothEndsOfABrokenLink_whenItReturns_thenEachCountsOnce() throws Exception {
    String docId = hub.create(NOBODY, "Missed", "name:'shared',count:1");
    both().awaitRows(NOBODY, "Missed", "name count", "shared 1");

    member.stop();
    hub.update(NOBODY, "Missed", docId, "count:10");
    hub.create(NOBODY, "Missed", "name:'down',count:2");
    hub.stop();
    member.start();
    member.update(NOBODY, "Missed", docId, "count:100");
    member.create(NOBODY, "Missed", "name:'up',count:3");
    hub.start();

    both().awaitEqual(NOBODY, "Missed", "name count", "shared 111", "down 2", "up 3");
  }

  @Test
  void givenANewDescription_whenRolledOut_thenTheMemberHasItsField() throws Exception {
    FleetFile.apply(hub, hubs, "unit: String");
    hub.create(NOBODY, "Setting", "name:'pressure',unit:'bar'");

    both().awaitEqual(NOBODY, "Setting", "name unit", "pressure bar");
  }

  @Test
  void givenAKeeperOfTheOtherVersion_whenItConfirms_thenTheDocumentIsEvictedAndCanReturn()
      throws Exception {
    if (!isDevice()) { // the file's rule is for devices
      member.send(
          "PUT", "/retention/Sample", "{'evictAfter':'1s','keepers':['" + hub.peerId() + "']}");
    }
    String docId = member.create(NOBODY, "Sample", "name:'old'");
    Replicas.on(hub).awaitRows(NOBODY, "Sample", "name", "old");
    Replicas.on(member).awaitRows(NOBODY, "Sample", "name");

    member.fetch("Sample", docId);

    both().awaitEqual(NOBODY, "Sample", "name", "old");
  }

  @Test
  void givenAnErasureAtTheHub_thenTheMemberErasesTheDocumentAndSendsItsReceipt() throws Exception {
    String erased = member.create(NOBODY, "Customer", "name:'erased'");
    member.create(NOBODY, "Customer", "name:'kept'");
    both().awaitRows(NOBODY, "Customer", "name", "erased", "kept");

    String order = hub.erase("Customer", erased);

    both().awaitEqual(NOBODY, "Customer", "name", "kept");
    hub.awaitReceipts(order, 2);
  }

  @Test
  void
      givenAnOfflineWriteToADocumentThatTheHubHasErased_thenItIsGoneAndADeviceWithAnAccountReportsIt()
          throws Exception {
    String erased = member.create(NOBODY, "Customer", "name:'changed offline'");
    eventually(() ->
        assertThat(Replicas.rows(hub, NOBODY, "Customer", "name")).contains("changed offline"));
    member.stop();
    hub.erase("Customer", erased);
    hub.stop();
    member.start();
    member.update(NOBODY, "Customer", erased, "name:'too late'");

    hub.start();

    for (NodeProcess node : List.of(member, hub)) {
      eventually(() ->
          assertThat(Replicas.rows(node, NOBODY, "Customer", "name"))
              .doesNotContain("changed offline", "too late"));
    }
    if (isDevice() && joining.isAtLeast(RELEASE_0_3_0)) {
      acknowledgeLoss(erased);
    }
  }

  private static void acknowledgeLoss(String erased) throws Exception {
    eventually(() -> assertThat(member.get("/p2p/account").toString()).contains(erased));
    JsonNode entry = member.get("/p2p/account").get("entries").get(0);
    assertThat(entry.get("reason").asText()).isEqualTo("erased");
    member.send("POST", "/p2p/acknowledge", "{'entries':['" + entry.get("id").asText() + "']}");
  }

  @Test
  void givenProtectedDocumentsAndFields_whenRightsChangeAtEitherEnd_thenBothEnforceThem()
      throws Exception {
    String fields = "name salary";
    String up = member.create(ANN, "Employee", "name:'up',salary:1");
    String down = hub.create(ANN, "Employee", "name:'down',salary:2");
    eventually(() -> assertThat(Replicas.rows(hub, ANN, "Employee", fields)).contains("up 1"));
    hub.relate(ANN, "POST", "Employee", down, "colleague", member.did());
    // A device gets the keys of a field only for the documents that it has created.
    Replicas.on(member)
        .awaitRows(ANN, "Employee", fields, "up 1", isDevice() ? "down null" : "down 2");
    both().awaitRows(BOB, "Employee", fields);

    member.relate(ANN, "POST", "Employee", up, "colleague", BOB.did());
    hub.relate(ANN, "POST", "Employee", down, "colleague", BOB.did());
    both().awaitEqual(BOB, "Employee", fields, "up null", "down null");

    hub.relate(ANN, "DELETE", "Employee", up, "colleague", BOB.did());
    both().awaitRows(BOB, "Employee", fields, "down null");
    both().awaitRows(NOBODY, "Employee", fields);
  }

  private boolean isDevice() {
    return role.equals("device");
  }

  private static Replicas both() {
    return Replicas.on(hub, member);
  }
}
