package io.defradb.quickstart;

import io.defradb.quickstart.server.ManagedProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The quickstart's fleet check: three edges and two hubs pass through a revocation, a schema change
 * while an edge is offline, and a killed hub. The lake must end equal to the documents of all
 * members, with every change that a member has acknowledged. The operator's own comparisons must
 * confirm that.
 */
final class FleetScenario extends Scenario {
  private static final int AIRPORTS = 200;
  private static final int EDITED = 20;

  private final LakeServer lake;
  private final FleetOperator operator;
  private final BridgeNode first;
  private final BridgeNode second;
  private final BridgeNode stolen;
  private final BridgeNode hubA;
  private final BridgeNode hubB;
  private final List<String> unedited = new ArrayList<>();

  FleetScenario(DataRun data, QuickstartPipeline bridge, Terminal terminal, LakeServer lake) {
    super(data, bridge, terminal);
    this.lake = lake;
    this.operator = bridge.fleetOperator();
    this.first = bridge.nodes().get(0);
    this.second = bridge.nodes().get(1);
    this.stolen = bridge.nodes().get(2);
    this.hubA = bridge.nodes().get(3);
    this.hubB = bridge.nodes().get(4);
  }

  @Override
  void play(List<Airport> airports) throws InterruptedException {
    terminal.line("Load: every record is written to edge 1, and reaches all members and Kafka");
    load(airports.subList(0, AIRPORTS));
    first.api().rows().keySet().stream().sorted().forEach(unedited::add);
    revoke();
    changeSchema();
    // An edge that has the new description also has the earlier revocation.
    edit(stolen, "name", "after revocation");
    killHub();
    Map<String, Map<String, String>> rows = lake.airports();
    findings.counted("rows in the lake", rows.size(), AIRPORTS - EDITED);
    expect(rows, "name", "offline", EDITED);
    expect(rows, "elevation", "4321", 2 * EDITED);
    expect(rows, "name", "before revocation", EDITED);
    expect(rows, "name", "after revocation", 0);
    expect(rows, "name", "before the kill", EDITED);
    expect(rows, "name", "after the kill", EDITED);
    findings.counted(
        "later changes on the revoked edge",
        count(stolen.api().rows(), "name", "after the kill"),
        0);
    findings.counted(
        "new fields on the revoked edge", stolen.api().fields().contains("elevation") ? 1 : 0, 0);
    for (BridgeNode member : members()) {
      findings.equal("rows of lake and " + member.place().name(), rows, member.api().rows());
    }
    operator.conclude(findings, lake.folder());
  }

  private void revoke() throws InterruptedException {
    terminal.line("Revocation: edge 3 is shut out, and continues to write");
    edit(stolen, "name", "before revocation");
    awaitEqual(bridge.nodes());
    operator.revoke(stolen.place());
    for (BridgeNode node : List.of(hubA, hubB, stolen)) {
      await(
          node.place().name() + " knows of the revocation",
          () -> node.api().memberState(stolen.place().name()).equals("revoked"));
    }
  }

  private void changeSchema() throws InterruptedException {
    terminal.line("Schema change: a field is added while edge 2 is offline and writes");
    second.kill();
    second.start(false);
    edit(second, "name", "offline");
    operator.addField("elevation", "Int");
    await("edge 1 has the field", () -> first.api().fields().contains("elevation"));
    edit(first, "elevation", 4_321);
    second.kill();
    second.start(true);
    await("edge 2 has the field", () -> second.api().fields().contains("elevation"));
    edit(second, "elevation", 4_321);
    awaitEqual(members());
  }

  private void killHub() throws InterruptedException {
    terminal.line(
        "Failover: the first hub, which the source reads, is killed while the edges write");
    await("the source has compared the hubs", () -> hubB.api().hasMarksOf(hubA.api()));
    edit(first, "name", "before the kill");
    hubA.kill();
    edit(second, "name", "after the kill");
    first.api().delete(next());
    awaitEqual(List.of(first, second, hubB));
    Map<String, Map<String, String>> rows = hubB.api().rows();
    await("the lake equals hub-b", () -> lake.airports().equals(rows));
    hubA.start(true);
    awaitEqual(members());
  }

  /** Returns the nodes that are not revoked. */
  private List<BridgeNode> members() {
    return List.of(first, second, hubA, hubB);
  }

  private void edit(BridgeNode node, String field, Object value) throws InterruptedException {
    node.api().update(next(), Map.of(field, value));
  }

  /** Returns the DocIDs of airports that no step has changed yet. */
  private List<String> next() {
    List<String> docIds = List.copyOf(unedited.subList(0, EDITED));
    unedited.removeAll(docIds);
    return docIds;
  }

  private void expect(Map<String, Map<String, String>> rows, String field, String value, int n) {
    findings.counted(field + " = " + value, count(rows, field, value), n);
  }

  private static long count(Map<String, Map<String, String>> rows, String field, String value) {
    return rows.values().stream().filter(row -> value.equals(row.get(field))).count();
  }

  private void awaitEqual(List<BridgeNode> nodes) throws InterruptedException {
    await(
        nodes.size() + " members have equal documents",
        () -> {
          Map<String, Map<String, String>> rows = nodes.get(0).api().rows();
          for (BridgeNode node : nodes.subList(1, nodes.size())) {
            if (!node.api().rows().equals(rows)) {
              return false;
            }
          }
          return true;
        });
  }

  private void await(String what, ManagedProcess.Readiness isTrue) throws InterruptedException {
    lake.await(terminal, what, isTrue);
  }
}
