package io.defradb.node.release;

import static io.defradb.node.release.Replicas.eventually;
import static io.defradb.node.release.Staff.ANN;
import static io.defradb.node.release.Staff.BOB;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;

/**
 * The part of a stored sample that a node has only with a peer: replicated rights, keys of fields,
 * an erasure with receipts, pending commits, a keeper's promise, and the position of a replicator.
 */
record SamplePeers(NodeProcess node, NodeProcess peer) {
  static final List<String> READS =
      List.of(
          "ann {Employee(order:{name:ASC}){_docID name salary _version{cid}}}",
          "bob {Employee(order:{name:ASC}){name salary}}",
          "nobody {Employee{name salary}}",
          "nobody {Customer(showDeleted:true){_docID name}}",
          "nobody {Parcel(order:{weight:ASC}){_docID name weight count}}",
          "nobody {Letter{text} Gauge{name count} Draft{name}}",
          "nobody GET /api/v0/p2p/digest?collections=Employee,Customer,Parcel,Letter,Gauge",
          "nobody GET /api/v0/erasure/peers",
          "nobody GET /api/v0/node/identity");

  static final String PARCEL = "name weight count";
  private static final String SDL =
      """
      type Employee %s {name: String %s}
      type Customer @key(fields: ["name"]) {name: String}
      type Parcel {name: String weight: String @decimal @index count: Int @crdt(type: pncounter)}
      type Letter {text: String}
      type Gauge {name: String count: Int @crdt(type: pncounter)}
      type Draft {name: String}
      """;
  private static final String LATER_FIELD = "extend type Draft {later: String}";

  /** Fills both running nodes, and stops the peer, which must run without {@code --kms}. */
  void fill() throws IOException, InterruptedException {
    for (NodeProcess each : List.of(node, peer)) {
      each.addSchema(SDL.formatted(Staff.addPolicy(each), Staff.SALARY));
    }
    for (String type : List.of("Employee", "Customer")) {
      node.replicateTo(peer, type, true);
    }
    for (String type : List.of("Employee", "Gauge", "Letter", "Draft")) {
      peer.replicateTo(node, type, true);
    }
    fillRights();
    fillErasure();
    fillPromise();
    fillPendingCommits();
    String filter = "'Filter':{'Parcel':{'name':{'_ne':'local'}}}";
    node.administer(
        "POST",
        "/p2p/replicators",
        "{'Info':%s,'Collections':['Parcel'],%s}".formatted(peer.info(), filter));
    node.create(NOBODY, "Parcel", "name:'sent',weight:'10.50',count:1");
    Replicas.on(peer).awaitRows(NOBODY, "Parcel", PARCEL, "sent 10.50 1");
    peer.stop();
  }

  private void fillRights() throws IOException, InterruptedException {
    String own = node.create(ANN, "Employee", "name:'own',salary:1");
    String received = peer.create(ANN, "Employee", "name:'received',salary:2");
    both().awaitRows(ANN, "Employee", "name salary", "own 1", "received 2");
    node.relate(ANN, "POST", "Employee", own, "colleague", BOB.did());
    peer.relate(ANN, "POST", "Employee", received, "colleague", BOB.did());
    both().awaitRows(BOB, "Employee", "name salary", "own null", "received null");
    node.relate(ANN, "DELETE", "Employee", own, "colleague", BOB.did());
    both().awaitRows(BOB, "Employee", "name salary", "received null");
  }

  private void fillErasure() throws IOException, InterruptedException {
    String erased = node.create(NOBODY, "Customer", "name:'erased'");
    node.create(NOBODY, "Customer", "name:'kept'");
    both().awaitRows(NOBODY, "Customer", "name", "erased", "kept");
    node.awaitReceipts(node.erase("Customer", erased), 2);
  }

  /** The peer cuts a history, which the node promises to keep. */
  private void fillPromise() throws IOException, InterruptedException {
    String docId = peer.create(NOBODY, "Gauge", "name:'cut'");
    for (int i = 0; i < 6; i++) {
      peer.update(NOBODY, "Gauge", docId, "count:1");
    }
    peer.send("PUT", "/retention/Gauge", "{'keepHistory':'2','keepers':['" + node.peerId() + "']}");
    eventually(
        () -> assertThat(peer.get("/retention").findValue("cutCommits").asInt()).isEqualTo(3));
  }

  /** One commit waits for its key, and another for its field. The peer will not send them again. */
  private void fillPendingCommits() throws IOException, InterruptedException {
    peer.graphql("mutation{create_Letter(encrypt:true,input:{text:'sealed'}){_docID}}");
    peer.addSchema(LATER_FIELD);
    peer.create(NOBODY, "Draft", "name:'draft',later:'waiting'");
    eventually(() ->
        assertThat(peer.get("/p2p/status").findValuesAsText("Cause"))
            .contains("missing_key", "missing_field"));
    peer.administer(
        "DELETE",
        "/p2p/replicators",
        "{'Info':%s,'Collections':['Letter','Draft']}".formatted(node.info()));
  }

  /** Writes changes that the stopped peer lacks. */
  void fillBacklog() throws IOException, InterruptedException {
    node.graphql("mutation{update_Parcel(input:{count:10}){_docID}}");
    node.create(NOBODY, "Parcel", "name:'waiting',weight:'9.25',count:2");
    node.create(NOBODY, "Parcel", "name:'local',weight:'100',count:3");
  }

  /** Checks that the running nodes, which exchange keys, continue where the sample stopped. */
  void checkContinued() throws IOException, InterruptedException {
    Replicas.on(peer).awaitRows(NOBODY, "Parcel", PARCEL, "sent 10.50 11", "waiting 9.25 2");
    both().awaitEqual(NOBODY, "Letter", "text", "sealed");
    node.addSchema(LATER_FIELD);
    both().awaitEqual(NOBODY, "Draft", "name later", "draft waiting");

    // Trust, owners and the keys of fields still apply in both directions.
    node.graphql(
        ANN, "mutation{update_Employee(filter:{name:{_eq:'own'}},input:{salary:3}){name}}");
    peer.graphql(
        ANN, "mutation{update_Employee(filter:{name:{_eq:'received'}},input:{salary:4}){name}}");
    both().awaitEqual(ANN, "Employee", "name salary", "own 3", "received 4");
    both().awaitRows(BOB, "Employee", "name salary", "received null");

    peer.graphql("mutation{update_Gauge(input:{count:1}){name}}");
    both().awaitRows(NOBODY, "Gauge", "name count", "cut 7");

    node.awaitReceipts(node.get("/erasure/orders").findValue("order").asText(), 2);
    for (NodeProcess each : List.of(node, peer)) {
      assertThatThrownBy(() -> each.create(NOBODY, "Customer", "name:'erased'"))
          .hasMessageContaining("was erased");
    }
  }

  private Replicas both() {
    return Replicas.on(node, peer);
  }
}
