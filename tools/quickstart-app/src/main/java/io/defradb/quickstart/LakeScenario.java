package io.defradb.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.defradb.quickstart.chart.RunMeter;
import io.defradb.quickstart.server.QuickstartException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The quickstart's data lake check: verifies that the rows in the lake's Parquet files equal the
 * documents on two edge nodes and a hub node, value by value. It makes changes that often cause
 * differences: updates, deletes, reused keys, concurrent edits on separated nodes, late updates of
 * deleted documents, a new field, and a killed writer.
 */
final class LakeScenario extends Scenario {
  private static final int REUSED = 50;
  private static final int CONFLICTING = 100;
  private static final int DELETED = 20;
  private static final Duration LAKE_WAIT = Duration.ofSeconds(120);

  private final LakeServer lake;
  private final RunMeter meter;

  LakeScenario(
      DataRun data, QuickstartPipeline bridge, Terminal terminal, LakeServer lake, RunMeter meter) {
    super(data, bridge, terminal);
    this.lake = lake;
    this.meter = meter;
  }

  @Override
  void play(List<Airport> airports) throws InterruptedException {
    meter.enter("load");
    terminal.line("Load: every record is written to edge 1, replicated, and becomes a row");
    data.write(airports);
    data.awaitDocuments(airports.size());
    compare(airports.size());
    int living = rewrite(airports);
    part(living - 2 * DELETED);
    long kept = changes();
    data.awaitEvents(kept);
    data.awaitQuiet();
    findings.counted("changes kept, as in the topic", kept, data.ledger().size());
  }

  /** Returns the number of documents that exist afterwards. */
  private int rewrite(List<Airport> airports) throws InterruptedException {
    meter.enter("updates, deletes, writer killed");
    terminal.line("Updates, deletes and reused keys, while the lake's writer is killed");
    Edits edits = Edits.of(airports);
    data.write(edits.updated());
    data.delete(edits.deletedKeys());
    lake.kill();
    data.awaitDocuments(airports.size() - edits.deleted().size());
    data.write(
        edits.deleted().subList(0, REUSED).stream()
            .map(a -> a.renamed(a.name() + " (again)"))
            .toList());
    int living = airports.size() - edits.deleted().size() + REUSED;
    data.awaitDocuments(living);
    lake.start();
    compare(living);
    return living;
  }

  /** Separates the nodes. {@code living} is the number of documents that must exist afterwards. */
  private void part(int living) throws InterruptedException {
    meter.enter("hub and edges separated, then merged");
    terminal.line("Conflict: the separated hub and edges edit the same airports and a new field");
    bridge.restartExit(false);
    bridge.addField("elevation", "Int");
    List<String> docIds = new ArrayList<>(bridge.exit().rows().keySet());
    docIds.sort(null);
    writeConflicts(docIds);
    bridge.restartExit(true);
    data.awaitDocuments(living);
    data.awaitAcknowledged();
    compare(living);
    Map<String, Map<String, String>> hub = bridge.exit().rows();
    findings.counted(
        "merged as edge 1 wrote last", countStartingWith(hub, "name", "by edge 1"), CONFLICTING);
    findings.counted(
        "with the greater of equal heights", countStartingWith(hub, "city", "edge 2"), CONFLICTING);
    findings.counted(
        "with values that only the hub wrote", countStartingWith(hub, "state", "HUB"), CONFLICTING);
    findings.counted("restored by a late update", countStartingWith(hub, "name", "too late"), 0);
    findings.counted(
        "with the new field, of either edge",
        countStartingWith(hub, "elevation", "4"),
        CONFLICTING);
  }

  /**
   * Makes conflicting changes on separated nodes. Of two values the one with the greater height
   * wins, at equal heights the greater value. A delete wins over an update.
   */
  private void writeConflicts(List<String> docIds) throws InterruptedException {
    NodeApi first = bridge.entry();
    NodeApi second = bridge.nodes().get(1).api();
    NodeApi hub = bridge.exit();
    List<String> conflicting = docIds.subList(0, CONFLICTING);
    hub.update(conflicting, Map.of("name", "by the hub", "state", "HUB"));
    second.update(conflicting, Map.of("name", "by edge 2", "city", "edge 2's city"));
    first.update(conflicting, Map.of("name", "by edge 1", "city", "edge 1's city"));
    first.update(conflicting, Map.of("name", "by edge 1, again"));
    int measured = CONFLICTING + CONFLICTING / 2;
    first.update(docIds.subList(CONFLICTING, measured), Map.of("elevation", 4_321));
    second.update(docIds.subList(measured, 2 * CONFLICTING), Map.of("elevation", 4_322));
    List<String> deleted = docIds.subList(2 * CONFLICTING, 2 * CONFLICTING + DELETED);
    hub.delete(deleted);
    first.update(deleted, Map.of("name", "too late"));
    List<String> lost = docIds.subList(2 * CONFLICTING + DELETED, 2 * CONFLICTING + 2 * DELETED);
    second.delete(lost);
    first.update(lost, Map.of("name", "too late"));
    hub.update(lost, Map.of("name", "too late"));
  }

  private long changes() throws InterruptedException {
    List<String> rows =
        lake.query(
            "sql", "--dir", lake.folder().toString(), "SELECT count(*) FROM \"Airport_changes\"");
    return rows.size() < 2 ? 0 : Long.parseLong(rows.get(1));
  }

  private static String digest(Map<String, Map<String, String>> rows) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      sha256.update(new TreeMap<>(rows).toString().getBytes(UTF_8));
      return HexFormat.of().formatHex(sha256.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  private static long countStartingWith(
      Map<String, Map<String, String>> rows, String field, String start) {
    return rows.values().stream()
        .filter(row -> row.getOrDefault(field, "").startsWith(start))
        .count();
  }

  private void compare(long count) throws InterruptedException {
    Map<String, Map<String, String>> hub = bridge.exit().rows();
    Map<String, Map<String, String>> rows = awaitRows(hub);
    findings.counted("documents in the hub", hub.size(), count);
    for (BridgeNode node : bridge.nodes()) {
      findings.equal("rows of lake and " + node.place().name(), rows, node.api().rows());
    }
    terminal.line("       SHA-256 of all rows  hub %s", digest(hub));
    terminal.line("                           lake %s", digest(rows));
  }

  private Map<String, Map<String, String>> awaitRows(Map<String, Map<String, String>> hub)
      throws InterruptedException {
    long end = System.nanoTime() + LAKE_WAIT.toNanos();
    Map<String, Map<String, String>> rows = lake.airports();
    while (!rows.equals(hub) && System.nanoTime() < end) {
      bridge.requireAlive();
      lake.requireAlive();
      Thread.sleep(200);
      rows = lake.airports();
    }
    if (rows.isEmpty()) {
      throw new QuickstartException("The lake has no rows after " + LAKE_WAIT.toSeconds() + " s");
    }
    return rows;
  }
}
