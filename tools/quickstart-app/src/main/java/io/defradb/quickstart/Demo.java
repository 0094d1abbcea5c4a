package io.defradb.quickstart;

import io.defradb.quickstart.server.ServerSettings;
import java.time.Duration;
import java.util.List;

/**
 * The quickstart's interactive mode: loads the sample data, suggests commands for the user to try,
 * and prints the change events that they cause. Data of an earlier run are kept, because loading
 * them again would revert the user's changes.
 */
record Demo(
    ServerSettings settings,
    QuickstartPipeline bridge,
    DataRun data,
    EventsTopic events,
    Terminal terminal) {
  private static final Duration EVENT_WAIT = Duration.ofMillis(500);

  /** Runs until the program is interrupted or a server ends. */
  void lead() throws InterruptedException {
    long left = bridge.entry().count();
    if (left == 0) {
      load(Airports.read());
    } else {
      terminal.line("Continuing with %,d documents of the last run", left);
      data.catchUp();
    }
    suggest();
    while (true) {
      for (ChangeEvent event : events.read(EVENT_WAIT)) {
        terminal.line("  %s", event.text());
      }
      bridge.requireAlive();
    }
  }

  private void load(List<Airport> airports) throws InterruptedException {
    terminal.line("Loading airports");
    data.write(airports);
    data.awaitDocuments(airports.size());
    data.awaitEvents(airports.size());
    terminal.line("A change event:%n  %s", data.ledger().last().text());
  }

  private void suggest() {
    terminal.line(
        """

        Try:
          bin/defradb client --url %s query '{ Airport(filter: {state: {_eq: "AK"}}, limit: 3) { iata name city } }'
          bin/defradb client --url %s query 'mutation { update_Airport(filter: {iata: {_eq: "SFO"}}, input: {name: "Bay Airport"}) { _docID } }'
          curl -s '%s/api/v0/changes?limit=2' | jq '.results[:2]'
          curl %s/connectors/airports-source/status
          Kafka: %s, topics airports (in) and defradb.Airport (out)
        To add a type of your own, read docs/guide/kafka.md. The next start removes all data, unless you give --resume.
        Every further change of an airport is shown below. Ctrl-C stops everything.\
        """,
        settings.exit().address(),
        settings.entry().address(),
        settings.exit().url(),
        settings.connectUrl(),
        settings.kafkaAddress());
    if (settings.hasPeers()) {
      terminal.line(
          "The %s is %s; its replication progress: bin/defradb client --url %s p2p status",
          settings.entry().name(), settings.entry().address(), settings.entry().address());
    }
  }
}
