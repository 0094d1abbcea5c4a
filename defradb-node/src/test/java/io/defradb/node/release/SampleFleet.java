package io.defradb.node.release;

import static io.defradb.node.release.Replicas.eventually;
import static io.defradb.node.release.Staff.ANN;
import static io.defradb.node.release.Staff.BOB;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** The content of a stored fleet: a hub and a device, each with changes that the other lacks. */
record SampleFleet(NodeProcess hub, NodeProcess device) {
  static final List<String> READS =
      List.of(
          "nobody GET /api/v0/node/identity",
          "nobody GET /api/v0/collections?get_inactive=true",
          "nobody {Reading(showDeleted:true,order:{name:ASC}){_deleted _docID name count _version{cid}}}",
          "nobody {Task(order:{name:ASC}){_docID name site count _version{cid}}}",
          "nobody {Sample{name} Customer(order:{name:ASC}){name} Setting{name} Employee{name}}",
          "ann {Employee(order:{name:ASC}){_docID name salary _version{cid}}}",
          "bob {Employee(order:{name:ASC}){name salary}}",
          "nobody GET /api/v0/p2p/digest");

  private static final String COUNT = "name count";
  private static final String PAY = "name salary";

  /** Creates the fleet, and leaves its nodes stopped. {@code retired} joins and is revoked. */
  void fill(NodeProcess retired) throws IOException, InterruptedException {
    hub.start();
    FleetFile.apply(hub, List.of(hub), "");
    FleetFile.join(retired, hub, "device", "retired");
    retired.stop();
    hub.send("POST", "/fleet/revoke", "{'name':'retired','keepCommits':true}");
    FleetFile.join(device, hub, "device", "pump");

    String reading = device.create(NOBODY, "Reading", "name:'sent',count:1");
    String deleted = device.create(NOBODY, "Reading", "name:'deleted',count:2");
    String task = hub.create(NOBODY, "Task", "name:'near',site:'north',count:1");
    hub.create(NOBODY, "Task", "name:'far',site:'south',count:2");
    String erased = device.create(NOBODY, "Customer", "name:'erased'");
    device.create(NOBODY, "Customer", "name:'kept'");
    String employee = device.create(ANN, "Employee", "name:'sent',salary:1");
    device.create(NOBODY, "Sample", "name:'evicted'");
    both().awaitEqual(NOBODY, "Reading", COUNT, "sent 1", "deleted 2");
    both().awaitEqual(NOBODY, "Customer", "name", "erased", "kept");
    both().awaitEqual(ANN, "Employee", PAY, "sent 1");
    Replicas.on(device).awaitRows(NOBODY, "Task", COUNT, "near 1");
    Replicas.on(device).awaitRows(NOBODY, "Sample", "name");

    device.stop();
    FleetFile.apply(hub, List.of(hub), "unit: String");
    hub.create(NOBODY, "Setting", "name:'pressure',unit:'bar'");
    hub.update(NOBODY, "Task", task, "count:10");
    hub.relate(ANN, "POST", "Employee", employee, "colleague", BOB.did());
    hub.erase("Customer", erased);
    hub.stop();

    device.start();
    device.update(NOBODY, "Reading", reading, "count:10");
    device.graphql("mutation{delete_Reading(docID:'" + deleted + "'){_docID}}");
    device.create(NOBODY, "Reading", "name:'waiting',count:3");
    device.update(NOBODY, "Task", task, "count:100");
    device.create(ANN, "Employee", "name:'waiting',salary:2");
    device.stop();
  }

  /** Checks that the running nodes deliver their backlogs, and that the fleet can be changed. */
  void checkContinued() throws IOException, InterruptedException {
    both().awaitEqual(NOBODY, "Reading", COUNT, "sent 11", "waiting 3");
    both().awaitEqual(NOBODY, "Setting", "name", "pressure");
    both().awaitEqual(NOBODY, "Customer", "name", "kept");
    both().awaitEqual(ANN, "Employee", PAY, "sent 1", "waiting 2");
    both().awaitRows(BOB, "Employee", PAY, "sent null");
    Replicas.on(hub).awaitRows(NOBODY, "Task", COUNT, "near 111", "far 2");
    Replicas.on(device).awaitRows(NOBODY, "Task", COUNT, "near 111");
    eventually(() -> assertThat(device.graphql("{Setting{unit}}").toString()).contains("bar"));
    FleetFile.awaitState(hub, "pump", "ok");
    assertThat(Instant.parse(FleetFile.member(hub, "pump").get("certificateExpiry").asText()))
        .as("the renewed certificate")
        .isAfter(Instant.now());
    FleetFile.awaitState(hub, "retired", "revoked");
    hub.awaitReceipts(hub.get("/erasure/orders").findValue("order").asText(), 2);

    Replicas.on(device).awaitRows(NOBODY, "Sample", "name");
    device.fetch("Sample", hub.graphql("{Sample{_docID}}").findValue("_docID").asText());
    both().awaitEqual(NOBODY, "Sample", "name", "evicted");

    // The hub's new address needs a new charter, which the fleet's stored key signs.
    FleetFile.apply(hub, List.of(hub), "unit: String limit: Int");
    eventually(() -> device.graphql("{Setting{limit}}"));
  }

  private Replicas both() {
    return Replicas.on(hub, device);
  }
}
