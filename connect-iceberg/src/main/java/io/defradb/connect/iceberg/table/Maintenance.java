package io.defradb.connect.iceberg.table;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.TableProperties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does the upkeep of a table in steps: erasures first, then compaction, expiry and orphans. */
final class Maintenance {
  private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);
  private static final Duration ORPHANS_INTERVAL = Duration.ofHours(1);
  private static final Duration FIRST_ORPHANS_DELAY = Duration.ofMinutes(10);
  private static final int YOUNG_SNAPSHOTS_MAX = 5;

  /** Each collision leaves manifests and a copy of the metadata. */
  private static final int ABANDONED_MAX = 50;

  private final TableOptions options;
  private final TableCounters counters;
  private final DocumentLists lists = new DocumentLists();
  private long orphansDueNanos = System.nanoTime();
  private boolean isNewWriter = true;

  /** Prevents endless commits to a catalog that discards the property with the copy. */
  private boolean wasPositionCopied;

  Maintenance(TableOptions options, TableCounters counters) {
    this.options = options;
    this.counters = counters;
  }

  /** Does the next step, and returns whether another one may be due. */
  boolean step(Commits commits) throws IOException {
    TableVersion version = commits.latest();
    if (version.table().currentSnapshot() == null) {
      return false;
    }
    if (version.hasForeignChanges()) {
      commits.update(position -> position); // The commit warns, also of an idle table.
      return true;
    }
    if (version.isPositionExpired() || (version.lacksPositionCopy() && !wasPositionCopied)) {
      commits.update(position -> position);
      wasPositionCopied = true;
      return true;
    }
    lists.register(version);
    var orphans = new OrphanRemoval(commits, options.ownsFolder());
    if (HistoryPurge.isDue(version)) {
      if (commits.retry(DocumentLists::forgetMissing)) {
        return true;
      }
      HistoryPurge.run(commits, orphans);
      counters.purges().incrementAndGet();
      return true;
    }
    Optional<String> reasonToKeep = CatalogLimits.findReasonToKeepFiles(version.table());
    if (reasonToKeep.isEmpty()) {
      limitMetadataFiles(commits, version);
      SnapshotExpiry.run(commits.live(), version, options.snapshotsMax());
    }
    if (compact(commits, version)) {
      return true;
    }
    if (areOrphansDue(version) || commits.abandoned() >= ABANDONED_MAX) {
      if (reasonToKeep.isEmpty()) {
        removeOrphans(orphans, version);
      } else {
        LOG.warn(
            "The table {} {}. No snapshot expires, no file is deleted, and an erasure fails the task",
            version.table().name(),
            reasonToKeep.get());
      }
      commits.resetAbandoned();
      orphansDueNanos = System.nanoTime() + ORPHANS_INTERVAL.toNanos();
    }
    return false;
  }

  /** The search reads every snapshot, so a writer that has just got an old table postpones it. */
  private boolean areOrphansDue(TableVersion version) {
    if (isNewWriter && version.metadata().snapshots().size() > YOUNG_SNAPSHOTS_MAX) {
      orphansDueNanos = System.nanoTime() + FIRST_ORPHANS_DELAY.toNanos();
    }
    isNewWriter = false;
    return System.nanoTime() - orphansDueNanos >= 0;
  }

  /** Removes orphans if the files can be listed. Orphans cost only space until an erasure. */
  private static void removeOrphans(OrphanRemoval orphans, TableVersion version)
      throws IOException {
    try {
      orphans.run();
    } catch (ListingException e) {
      LOG.warn(
          "Deleting the unused files of the table {} failed, and is repeated in an hour. An erasure"
              + " fails the task if the files cannot be listed",
          version.table().name(),
          e);
    }
  }

  /** Makes commits delete old metadata files, unless the table's owner has decided on that. */
  private static void limitMetadataFiles(Commits commits, TableVersion version) {
    String property = TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED;
    if (!version.table().properties().containsKey(property)) {
      commits.live().updateProperties().set(property, "true").commit();
    }
  }

  private boolean compact(Commits commits, TableVersion version) throws IOException {
    List<FileScanTask> files = CompactionPlan.next(version);
    if (files.isEmpty() && version.obsoleteDeletes(Set.of()).isEmpty()) {
      return false;
    }
    boolean isCommitted = new Rewrite(version, files, Set.of()).commit(commits);
    (isCommitted ? counters.compactions() : counters.conflicts()).incrementAndGet();
    return isCommitted;
  }
}
