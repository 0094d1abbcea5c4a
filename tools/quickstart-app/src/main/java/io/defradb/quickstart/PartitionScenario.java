package io.defradb.quickstart;

import java.util.List;
import java.util.Map;

/**
 * The quickstart's network partition check: separates and crashes two replicating DefraDB nodes,
 * and verifies that no change is lost or duplicated. The sink writes to the edge, the source reads
 * the hub. The nodes are separated for a while, and each one crashes.
 */
final class PartitionScenario extends Scenario {
  PartitionScenario(DataRun data, QuickstartPipeline bridge, Terminal terminal) {
    super(data, bridge, terminal);
  }

  @Override
  void play(List<Airport> airports) throws InterruptedException {
    Map<String, Airport> expected = Findings.byKey(airports);
    terminal.line("Load: every record is written to the edge, and the hub sends its event");
    load(airports);
    compare(expected);
    findings.counted("create events", data.ledger().count("c"), airports.size());

    terminal.line("Partition: the hub is separated; updates and deletes reach only the edge,");
    terminal.line("which is killed before it can replicate them");
    bridge.restartExit(false);
    Edits edits = Edits.of(airports);
    edits.applyTo(expected);
    data.write(edits.updated());
    data.delete(edits.deletedKeys());
    data.awaitEntered(expected.size());
    bridge.restartEntry();
    data.awaitQuiet();
    findings.counted("documents in the edge", bridge.entry().count(), expected.size());
    findings.counted("documents in the hub, as before", bridge.exit().count(), airports.size());
    findings.counted("events, as before", data.ledger().size(), airports.size());

    terminal.line("Recovery: the hub is killed again and restarts with its network");
    bridge.restartExit(true);
    data.awaitDocuments(expected.size());
    data.awaitAcknowledged();
    awaitResult(expected.size(), airports.size() + edits.events());
    compare(expected);
    edits.assertEvents(findings, data.ledger(), airports.size());
  }

  private void compare(Map<String, Airport> expected) throws InterruptedException {
    Map<String, Airport> edge = bridge.entry().airports();
    Map<String, Airport> hub = bridge.exit().airports();
    findings.counted("documents in the edge", edge.size(), expected.size());
    findings.counted("documents in the hub", hub.size(), expected.size());
    findings.equal("edge and the records' values", Findings.byKey(edge.values()), expected);
    findings.equal("hub and edge", hub, edge);
    findings.equal("table made from the events and hub", data.ledger().table(), hub);
    assertNothingTwice();
  }
}
