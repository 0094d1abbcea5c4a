package io.defradb.compare.run;

import io.defradb.compare.row.SortedRows;
import io.defradb.compare.table.LakeTable;
import io.defradb.connect.hubs.Hub;
import io.defradb.connect.source.PublishedCollection;
import io.defradb.connect.source.settings.SourceSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares one table with one node of each hub group. The table is read first, and then a snapshot
 * of each node, whose position is the consistent point. A document that differs stays open while
 * the table catches up with that point. It counts as a difference once the table has stopped doing
 * so for the waiting time. An instance is used once.
 */
public final class Comparison {
  private static final Logger LOG = LoggerFactory.getLogger(Comparison.class);
  private static final int ATTEMPTS_MAX = 5;
  private static final int FAILURES_MAX = 2;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration DELIVERY_TIME = Duration.ofSeconds(60);

  private final String collection;
  private final LakeTable table;
  private final List<Node> nodes;
  private final Options options;
  private final Duration wait;
  private final List<String> repairNotes = new ArrayList<>();
  private long resent;

  /** A node, with the source's settings for its hub group, and the group's other hubs. */
  public record Node(SourceSettings settings, Hub hub, List<Hub> otherHubs) {}

  /**
   * The choices of the operator.
   *
   * @param quietTime the time without progress after which differences count; null = enough for two
   *     commits of the table
   * @param timeout the time after which a table that is still catching up fails the comparison
   * @param transform a transform that may change values; empty if there is none
   * @param lostFeeds the feeds of former nodes whose rows are surplus unless a node has them
   * @param repair null = no repair
   */
  public record Options(
      @Nullable Duration quietTime,
      Duration timeout,
      int samplesMax,
      String transform,
      Set<String> lostFeeds,
      @Nullable Repair repair) {}

  private enum Ending {
    SETTLED,
    TIMED_OUT,
    /** The columns or the collection have changed, so the comparison must begin again. */
    OUTDATED
  }

  public Comparison(String collection, LakeTable table, List<Node> nodes, Options options) {
    this.collection = collection;
    this.table = table;
    this.nodes = nodes;
    this.options = options;
    this.wait =
        Objects.requireNonNullElse(
            options.quietTime(), DELIVERY_TIME.plus(table.commitInterval().multipliedBy(2)));
  }

  /** Returns the result, also for a comparison that has failed. */
  public Result run() throws InterruptedException {
    int failures = 0;
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      try {
        Result result = new Attempt().run();
        if (result != null) {
          return result;
        }
        LOG.info("The columns or the feed of {} have changed: comparing again", collection);
      } catch (IOException | RuntimeException e) { // An erasure can delete files that are read.
        if (++failures > FAILURES_MAX) {
          return Result.failed(collection, table.name(), nodeNames(), Failures.describe(e));
        }
        LOG.warn("Comparing {} failed, retrying: {}", collection, Failures.describe(e));
        Thread.sleep(POLL_INTERVAL);
      }
    }
    return Result.failed(
        collection, table.name(), nodeNames(), "The columns or the node's feed keep changing");
  }

  private List<String> nodeNames() {
    return nodes.stream().map(node -> node.hub().toString()).toList();
  }

  /** Compares at one consistent point. */
  private final class Attempt {
    private final List<PublishedCollection> collections = new ArrayList<>();
    private final List<Schema> schemas = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final long[] rowsByNode = new long[nodes.size()];
    private String layout = "";
    private String version = "";

    /** Returns the result, or null if the comparison must begin again. */
    @Nullable Result run() throws IOException, InterruptedException {
      for (Node node : nodes) {
        collections.add(
            new PublishedCollection(
                node.settings(), node.hub().client(), collection, options.lostFeeds()));
      }
      if (options.transform().isEmpty()) {
        collections.forEach(each -> each.documentSchema().ifPresent(schemas::add));
      }
      try (OpenDocuments documents = readAll()) {
        String firstVersion = version;
        Ending ending = settle(documents, wait);
        if (ending == Ending.SETTLED && documents.open().differences() > 0) {
          ending = repair(documents);
        }
        if (ending == Ending.OUTDATED || isOutdated()) {
          return null;
        }
        if (documents.open().differences() > 0 && version.equals(firstVersion)) {
          notes.add("The table has not changed meanwhile. Check that its source and writer run.");
        }
        return result(documents, ending == Ending.TIMED_OUT);
      }
    }

    private OpenDocuments readAll() throws IOException, InterruptedException {
      version = table.version();
      try (LakeTable.Reading reading = table.open(schemas);
          var rows = new SortedRows()) {
        if (!reading.exists()
            && collections.stream().allMatch(it -> it.documentSchema().isEmpty())) {
          throw new IOException("Neither the collection nor its table exists");
        }
        layout = reading.layout();
        reading.scan(
            docId -> true,
            row -> {
              for (int i = 0; i < rowsByNode.length; i++) {
                rowsByNode[i] += collections.get(i).continuesFeed(row.feed()) ? 1 : 0;
              }
              rows.add(row);
            });
        List<SourceNode> read = new ArrayList<>();
        for (PublishedCollection each : collections) {
          read.add(SourceNode.read(each, reading, rows));
        }
        noteLimits(reading);
        var documents = new OpenDocuments(new Judge(collection, read, reading.columns()));
        try {
          documents.judgeAll(rows);
          return documents;
        } catch (InterruptedException | RuntimeException e) {
          documents.close();
          throw e;
        }
      }
    }

    /** Reads the table again until no document is open, or the table has stopped catching up. */
    private Ending settle(OpenDocuments documents, Duration quietTime)
        throws IOException, InterruptedException {
      if (documents.open().total() > 0 && !quietTime.isZero()) {
        LOG.info(
            "Waiting for {} rows of {}, until none has changed for {} s",
            documents.open().total(),
            table.name(),
            quietTime.toSeconds());
      }
      long began = System.nanoTime();
      long quietAt = began + quietTime.toNanos();
      boolean isQuiet = quietTime.isZero();
      while (documents.open().total() > 0 && !isQuiet) {
        TimeUnit.NANOSECONDS.sleep(Math.min(POLL_INTERVAL.toNanos(), quietAt - System.nanoTime()));
        isQuiet = System.nanoTime() - quietAt >= 0;
        String current = table.version();
        if (current.equals(version) && !isQuiet) {
          continue;
        }
        version = current;
        try (LakeTable.Reading reading = table.open(schemas)) {
          if (!reading.layout().equals(layout) || isOutdated()) {
            return Ending.OUTDATED;
          }
          if (documents.judgeAgain(reading) && documents.open().total() > 0) {
            if (System.nanoTime() - began > options.timeout().toNanos()) {
              return Ending.TIMED_OUT;
            }
            quietAt = System.nanoTime() + quietTime.toNanos();
            isQuiet = false;
          }
        }
      }
      return Ending.SETTLED;
    }

    /** Requests the wrong rows once, and waits for them. */
    private Ending repair(OpenDocuments documents) throws IOException, InterruptedException {
      Repair repair = options.repair();
      if (repair == null || resent > 0) {
        return Ending.SETTLED;
      }
      if (isOutdated()) {
        return Ending.OUTDATED;
      }
      List<Repair.Group> groups =
          IntStream.range(0, nodes.size())
              .mapToObj(i ->
                  new Repair.Group(collections.get(i), nodes.get(i).otherHubs(), rowsByNode[i]))
              .toList();
      resent = repair.request(collection, documents.open(), groups, repairNotes);
      return resent == 0
          ? Ending.SETTLED
          : settle(documents, wait.plus(repair.delay()).plus(table.commitInterval()));
    }

    private boolean isOutdated() throws InterruptedException {
      for (PublishedCollection each : collections) {
        if (each.isOutdated()) {
          return true;
        }
      }
      return false;
    }

    private void noteLimits(LakeTable.Reading reading) {
      if (!reading.exists()) {
        notes.add("The table does not exist.");
      }
      if (!options.transform().isEmpty()) {
        notes.add("No values were compared, because " + options.transform() + " can change them.");
      } else if (!reading.otherColumns().isEmpty()) {
        notes.add(
            "These columns were not compared, because the source sends no such fields: %s."
                .formatted(String.join(", ", reading.otherColumns())));
      }
      if (nodes.getFirst().settings().filter().isUnchangedSkipped()
          && !reading.columns().isEmpty()) {
        notes.add("No commits were compared, because of skip.messages.without.change.");
      }
      if (collections.stream().anyMatch(PublishedCollection::evicts)) {
        notes.add(
            "The node evicts documents. Their values are not compared, and a missing row is"
                + " noticed only while the document's marker is left.");
      }
    }

    private Result result(OpenDocuments documents, boolean isTimedOut) {
      var tally = new Tally();
      tally.addAll(documents.decided(), false, options.samplesMax());
      tally.addAll(documents.open(), isTimedOut, options.samplesMax());
      if (documents.rowsWithOmissions() > 0) {
        notes.add(
            "In %d rows, the values that the source has left out were not compared."
                .formatted(documents.rowsWithOmissions()));
      }
      if (tally.count(Verdict.NEWER) > 0) {
        notes.add("The newer rows have changed meanwhile, and were compared only by commit.");
      }
      if (resent > 0 && tally.count(Verdict.MISSING) > 0) {
        notes.add(
            "Rows are still missing. A writer ignores documents that were erased earlier, and its log says so.");
      }
      notes.addAll(repairNotes);
      String error =
          isTimedOut
              ? "The table was still catching up after %d s: raise --timeout"
                  .formatted(options.timeout().toSeconds())
              : "";
      return new Result(
          collection,
          table.name(),
          nodeNames(),
          tally,
          resent,
          List.copyOf(new LinkedHashSet<>(notes)),
          error);
    }
  }
}
