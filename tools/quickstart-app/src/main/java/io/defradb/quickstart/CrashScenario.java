package io.defradb.quickstart;

import java.util.List;
import java.util.Map;

/**
 * The quickstart's crash recovery check: kills the Kafka Connect worker and the single DefraDB node
 * during a transfer, and verifies that no change is lost or duplicated.
 */
final class CrashScenario extends Scenario {
  CrashScenario(DataRun data, QuickstartPipeline bridge, Terminal terminal) {
    super(data, bridge, terminal);
  }

  @Override
  void play(List<Airport> airports) throws InterruptedException {
    Map<String, Airport> expected = Findings.byKey(airports);
    terminal.line("Load: every record becomes one document, every document one create event");
    load(airports);
    compare(expected);
    findings.counted("create events", data.ledger().count("c"), airports.size());

    terminal.line("Crash: kill -9 for worker and node while updates and deletes are in progress");
    Edits edits = Edits.of(airports);
    edits.applyTo(expected);
    data.write(edits.updated());
    bridge.restartWorker();
    data.delete(edits.deletedKeys());
    bridge.restartEntry();
    awaitResult(expected.size(), airports.size() + edits.events());
    compare(expected);
    edits.assertEvents(findings, data.ledger(), airports.size());
  }

  private void compare(Map<String, Airport> expected) throws InterruptedException {
    Map<String, Airport> documents = bridge.entry().airports();
    findings.counted("documents", documents.size(), expected.size());
    findings.equal(
        "documents with the records' values", Findings.byKey(documents.values()), expected);
    findings.equal("table made from the events", data.ledger().table(), documents);
    assertNothingTwice();
  }
}
