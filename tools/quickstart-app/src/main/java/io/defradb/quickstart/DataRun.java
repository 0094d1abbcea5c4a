package io.defradb.quickstart;

import io.defradb.quickstart.server.QuickstartException;
import io.defradb.quickstart.server.ServerSettings;
import java.time.Duration;
import java.util.List;

/**
 * Writes the quickstart's sample data to Kafka, and waits until the sink connector has stored them
 * as documents and the source connector has published their change events.
 */
final class DataRun {
  /** A count that grows while it is watched. */
  @FunctionalInterface
  private interface Count {
    long now() throws InterruptedException;
  }

  private static final Duration STEP_WAIT = Duration.ofSeconds(180);
  private static final Duration QUIET = Duration.ofSeconds(2);
  private static final Duration POLL = Duration.ofMillis(100);

  private final ServerSettings settings;
  private final QuickstartPipeline bridge;
  private final Terminal terminal;
  private final EventsTopic events;
  private final EventLedger ledger = new EventLedger();

  DataRun(
      ServerSettings settings, QuickstartPipeline bridge, Terminal terminal, EventsTopic events) {
    this.settings = settings;
    this.bridge = bridge;
    this.terminal = terminal;
    this.events = events;
  }

  EventLedger ledger() {
    return ledger;
  }

  void write(List<Airport> airports) {
    long began = System.nanoTime();
    try (var topic = new RecordsTopic(settings.kafkaAddress())) {
      topic.write(
          airports, sent -> terminal.progress("records to Kafka", sent, airports.size(), began));
    }
  }

  void delete(List<String> iatas) {
    try (var topic = new RecordsTopic(settings.kafkaAddress())) {
      topic.writeTombstones(iatas);
    }
    terminal.line("  %-34s %,7d", "tombstones to Kafka", iatas.size());
  }

  /** Waits until every node has {@code count} documents that are not deleted. */
  void awaitDocuments(long count) throws InterruptedException {
    for (BridgeNode node : bridge.nodes()) {
      await(documentsIn(node), count, () -> node.api().count(), POLL);
    }
  }

  /**
   * Waits until the node to which the sink writes has {@code count} documents that are not deleted.
   */
  void awaitEntered(long count) throws InterruptedException {
    BridgeNode entry = bridge.nodes().getFirst();
    await(documentsIn(entry), count, () -> entry.api().count(), POLL);
  }

  /**
   * Waits until every node's peers have acknowledged everything. The hub comes last, because its
   * count then includes what the other nodes have sent to it.
   */
  void awaitAcknowledged() throws InterruptedException {
    await("not acknowledged", 0, this::unacknowledged, POLL);
  }

  private long unacknowledged() throws InterruptedException {
    long count = 0;
    for (BridgeNode node : bridge.nodes()) {
      count += node.api().unacknowledged();
    }
    return count;
  }

  private static String documentsIn(BridgeNode node) {
    return "documents in the " + node.place().name();
  }

  /** Waits until {@code count} events of all kinds were read. */
  void awaitEvents(long count) throws InterruptedException {
    await(
        "events from the source",
        count,
        () -> {
          ledger.add(events.read(POLL));
          return ledger.size();
        },
        Duration.ZERO);
  }

  /** Continues reading for a while, to detect surplus events. */
  void awaitQuiet() {
    long end = System.nanoTime() + QUIET.toNanos();
    while (System.nanoTime() < end) {
      ledger.add(events.read(POLL));
    }
  }

  /** Skips all events that the topic has now. */
  void catchUp() {
    long quietSince = System.nanoTime();
    while (System.nanoTime() - quietSince < QUIET.toNanos()) {
      if (!events.read(POLL).isEmpty()) {
        quietSince = System.nanoTime();
      }
    }
  }

  private void await(String what, long total, Count count, Duration pause)
      throws InterruptedException {
    long began = System.nanoTime();
    long first = count.now();
    long now = first;
    while (first < total ? now < total : now > total) {
      if (System.nanoTime() - began > STEP_WAIT.toNanos()) {
        throw new QuickstartException(
            String.format(
                "%,d %s expected, %,d after %d s", total, what, now, STEP_WAIT.toSeconds()));
      }
      bridge.requireAlive();
      terminal.progress(what, now, Math.max(total, now + 1), began);
      Thread.sleep(pause);
      now = count.now();
    }
    terminal.progress(what, now, total, began);
  }
}
