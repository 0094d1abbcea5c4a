package io.defradb.connect.iceberg.table;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.PropertyUtil;

/** Does the upkeep of a table in steps: erasures first, then compaction, expiry and orphans. */
final class Maintenance {
  private static final Duration ORPHANS_INTERVAL = Duration.ofHours(1);

  /** Each collision leaves manifests and a copy of the metadata. */
  private static final int ABANDONED_MAX = 50;

  private final TableOptions options;
  private final TableCounters counters;
  private final DocumentLists lists = new DocumentLists();
  private long orphansDueNanos = System.nanoTime();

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
    if (version.isPositionExpired()) { // Later commits delete the metadata file that has it.
      commits.update(position -> position);
      return true;
    }
    lists.register(version);
    boolean mayDelete =
        PropertyUtil.propertyAsBoolean(
            version.table().properties(), TableProperties.GC_ENABLED, true);
    var orphans = new OrphanRemoval(commits, options.ownsFolder());
    if (HistoryPurge.isDue(version)) {
      if (!mayDelete) {
        throw version.unusable("keeps the files of erased documents, because gc.enabled is false");
      }
      HistoryPurge.run(commits, orphans);
      counters.purges().incrementAndGet();
      return true;
    }
    if (mayDelete) {
      limitMetadataFiles(commits, version);
      SnapshotExpiry.run(commits.live(), version, options.snapshotsMax());
    }
    if (compact(commits, version)) {
      return true;
    }
    if (mayDelete
        && (System.nanoTime() - orphansDueNanos >= 0 || commits.abandoned() >= ABANDONED_MAX)) {
      orphans.run();
      commits.resetAbandoned();
      orphansDueNanos = System.nanoTime() + ORPHANS_INTERVAL.toNanos();
    }
    return false;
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
