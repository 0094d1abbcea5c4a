package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.SimulatedStaff.OWNER;
import static io.defradb.replication.testing.SimulatedStaff.SDL;
import static io.defradb.replication.testing.SimulatedStaff.create;
import static io.defradb.replication.testing.SimulatedStaff.grant;
import static io.defradb.replication.testing.SimulatedStaff.keys;
import static io.defradb.replication.testing.SimulatedStaff.review;
import static io.defradb.replication.testing.SimulatedStaff.set;
import static io.defradb.replication.testing.SimulatedStaff.shown;
import static io.defradb.replication.testing.SimulatedStaff.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.acp.StaffPolicy;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.fieldkey.FieldKeyExchange;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedStaff;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Protected fields in a simulated fleet. */
@Tag("slow")
class FleetFieldsTest {
  private static final String YAML =
      "name: firm\nhubs:\n  - name: hub-a\n  - name: hub-b\nschema: |\n  "
          + SDL.replace("POLICY", "staff")
          + "\npolicies:\n  staff:\n"
          + StaffPolicy.POLICY.indent(4);

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hubB = fleet.joinHub("hub-b");
  private final SimulatedMember office = fleet.join("office", "device", Map.of());
  private final SimulatedMember kiosk = fleet.join("kiosk", "device", Map.of());
  private final DocId ann = create(office, "Ann", "diligent");

  private void awaitShown(String field, String value, SimulatedMember... nodes) {
    for (SimulatedMember node : nodes) {
      fleet.await(node.name() + " shows " + value, () -> shown(node, field).equals(List.of(value)));
    }
  }

  @BeforeEach
  void awaitTheDocument() {
    awaitShown("review", "diligent", fleet.hub, hubB);
    awaitShown("name", "Ann", kiosk);
  }

  @Test
  void givenADeviceWithoutAFlowUp_whenTheOwnerRevokesThere_thenThatIsWithheldUntilAFlowIsAdded() {
    SimulatedFleet.apply(fleet.hub, YAML + "flows: [{collection: Employee, direction: down}]\n");
    grant(fleet.hub, ann, "hr", kiosk);
    awaitShown("review", "diligent", kiosk);
    fleet.run(Duration.ofMinutes(1));
    assertThat(office.replication().account().entries()).isEmpty();

    SimulatedStaff.revoke(office, ann, "hr", kiosk);
    fleet.run(Duration.ofMinutes(1));
    assertThat(mayReadReviewAtHub(kiosk)).isTrue();
    assertThat(office.replication().account().entries())
        .singleElement()
        .matches(it -> it.reason().equals("no_flow") && it.samples().equals(List.of(ann.text())));

    SimulatedFleet.apply(fleet.hub, YAML);
    fleet.await("nothing is withheld", () -> office.replication().account().isEmpty());
    fleet.await("the revocation has arrived", () -> !mayReadReviewAtHub(kiosk));
  }

  private boolean mayReadReviewAtHub(SimulatedMember reader) {
    return fleet
        .hub
        .replica()
        .database()
        .read(it ->
            it.fields(new Principal(reader.did()))
                .mayRead(it.catalog().requireByName("Employee"), ann, "review"));
  }

  @Test
  void givenADevice_whenItIsGrantedThePermission_thenItReadsAndWritesAndNotBefore() {
    assertThat(requestKeys()).doesNotContain(secrets());
    assertThatThrownBy(() -> kiosk.replica().update(OWNER, "Employee", ann, "{\"review\":\"x\"}"))
        .hasMessageContaining("this node lacks the key");
    set(kiosk, ann, "{'name':'Anna'}");
    awaitShown("name", "Anna", office);
    assertThat(keys(kiosk)).isEmpty();

    grant(office, ann, "hr", kiosk);
    awaitShown("review", "diligent", kiosk);
    assertThat(requestKeys()).contains(secrets());
    set(kiosk, ann, "{'review':'promoted'}");
    awaitShown("review", "promoted", fleet.hub, hubB, office);
  }

  @Test
  void givenARestoredHub_whenACommitReturnsWithoutItsKey_thenItIsReportedUntilTheNextValue() {
    hubB.kill();
    office.kill();
    SimulatedDisk.Copy backup = fleet.hub.disk().copy();
    set(fleet.hub, ann, "{'name':'Anna','review':'promoted'}");
    awaitShown("name", "Anna", kiosk);
    fleet.hub.kill();
    fleet.hub.disk().restore(backup);
    fleet.hub.start();
    awaitShown("name", "Anna", fleet.hub);

    assertThat(fleet.hub.replication().account().entries())
        .singleElement()
        .matches(it -> it.reason().equals("received_not_applied"))
        .matches(it -> it.samples().equals(List.of(ann.text())));
    assertThat(kiosk.replication().account().entries()).isEmpty();
    fleet.run(Duration.ofSeconds(40));
    var check = fleet.hub.fleet().check(FleetCheck.Request.ALL).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().comparisons())
        .extracting(FleetCheck.Comparison::result)
        .contains(FleetCheck.Result.DIFFERENT);

    set(fleet.hub, ann, "{'review':'promoted again'}");
    assertThat(fleet.hub.replication().account().entries()).isEmpty();
  }

  private List<String> secrets() {
    return keys(office).values().stream().map(SimulatedStaff::text).toList();
  }

  /** Returns the hub's response when the kiosk requests all keys, whatever its rights. */
  private String requestKeys() {
    Set<Cid> cids = keys(office).keySet();
    var request =
        new CborWriter(256)
            .arrayHeader(2)
            .text(office.replica().collectionId("Employee"))
            .arrayHeader(cids.size());
    cids.forEach(cid -> request.bytes(cid.toBytes()));
    var response =
        kiosk
            .host()
            .connect(fleet.hub.addresses())
            .thenCompose(open ->
                new RpcClient(kiosk.host())
                    .call(
                        fleet.hub.id(),
                        FieldKeyExchange.REQUEST,
                        Bytes.wrap(request.toBytes()),
                        Duration.ofSeconds(10)))
            .toCompletableFuture();
    fleet.await("the hub has responded", response::isDone);
    return text(response.join());
  }

  @Test
  void givenADevice_whenItGrantsItselfThePermissionAndWrites_thenTheHubsWaitForARealGrant() {
    grant(kiosk, ann, "colleague", kiosk);
    grant(kiosk, ann, "hr", kiosk);
    set(kiosk, ann, "{'review':'forged'}");
    fleet.run(Duration.ofMinutes(3));
    assertThat(review(fleet.hub, new Principal(kiosk.did()), ann)).contains(Value.NULL);
    assertThat(keys(kiosk).keySet()).doesNotContainAnyElementsOf(keys(office).keySet());
    assertThat(shown(fleet.hub, "review")).containsExactly("diligent");
    assertThat(fleet.hub.refusedCommits() + hubB.refusedCommits()).isPositive();

    grant(fleet.hub, ann, "hr", kiosk);
    awaitShown("review", "forged", fleet.hub, office);
  }

  @Test
  void givenADocumentOfADeadHubThatOnlyDevicesHave_whenItsCommitsAreKept_thenItArrives() {
    fleet.hub.kill();
    DocId bob = create(hubB, "Bob", "punctual");
    fleet.await("a device has it", () -> shown(kiosk, "name").contains("Bob"));
    hubB.kill();
    office.kill();
    kiosk.kill();
    fleet.hub.start();
    fleet.hub.fleet().revoke("hub-b", true, Confirmation.REQUIRED_IF_KNOWN);
    kiosk.start();

    fleet.await("the hub has it", () -> shown(fleet.hub, "name").contains("Bob"));
    assertThat(SimulatedStaff.review(fleet.hub, Principal.ANONYMOUS, bob)).isEmpty();
    fleet.await("nothing is withheld", () -> kiosk.replication().account().isEmpty());
  }

  @Test
  void givenANewProtectedField_whenItIsRolledOut_thenOnlyPermittedMembersShowIt() {
    kiosk.stop();
    SimulatedFleet.apply(
        fleet.hub,
        YAML.replace("name: String", "name: String bonus: Int @permission(read: \"read_pay\")"));
    awaitShown("bonus", "null", office);
    set(office, ann, "{'bonus':5,'name':'Anna'}");
    kiosk.start();
    awaitShown("bonus", "5", fleet.hub, hubB);
    awaitShown("name", "Anna", kiosk);
    awaitShown("bonus", "null", kiosk);
  }

  @Test
  void givenAFileThatWouldUncoverAField_whenApplied_thenItIsRejected() {
    assertThatThrownBy(
            () -> SimulatedFleet.apply(fleet.hub, YAML.replace("read: \"read_pay\", ", "")))
        .hasMessageContaining("the @permission of Employee.review cannot change");
    assertThatThrownBy(() ->
            SimulatedFleet.apply(
                fleet.hub,
                YAML.replace("name: String", "name: String a: Int @permission(read: \"typo\")")))
        .hasMessageContaining("typo");
    assertThatThrownBy(() ->
            SimulatedFleet.apply(
                fleet.hub,
                YAML
                    + "flows:\n  - {collection: Employee, direction: down, filter: {review: {_eq: good}}}\n"))
        .hasMessageContaining("cannot filter replication or retention");
  }
}
