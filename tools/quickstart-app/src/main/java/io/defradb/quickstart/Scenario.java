package io.defradb.quickstart;

import java.util.List;

/**
 * The base class of the quickstart's end-to-end checks, which change data and inject failures step
 * by step in running DefraDB and Kafka servers. After each step no change may be missing,
 * duplicated or altered.
 */
abstract class Scenario {
  final DataRun data;
  final QuickstartPipeline bridge;
  final Terminal terminal;
  final Findings findings;

  Scenario(DataRun data, QuickstartPipeline bridge, Terminal terminal) {
    this.data = data;
    this.bridge = bridge;
    this.terminal = terminal;
    this.findings = new Findings(terminal);
  }

  /** Runs the check and returns whether every assertion held. */
  final boolean run(List<Airport> airports) throws InterruptedException {
    play(airports);
    return findings.report();
  }

  /** Runs the steps. The {@code airports} are not loaded yet. */
  abstract void play(List<Airport> airports) throws InterruptedException;

  /** Loads the airports and waits for their documents on every node and their create events. */
  final void load(List<Airport> airports) throws InterruptedException {
    data.write(airports);
    awaitResult(airports.size(), airports.size());
  }

  /** Waits until every node has this number of documents and this number of events has arrived. */
  final void awaitResult(long documents, long events) throws InterruptedException {
    data.awaitDocuments(documents);
    data.awaitEvents(events);
    data.awaitQuiet();
  }

  final void assertNothingTwice() {
    findings.counted("documents created twice", data.ledger().repeated("c").size(), 0);
    findings.counted("documents deleted twice", data.ledger().repeated("d").size(), 0);
  }
}
