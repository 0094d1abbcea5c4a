package io.defradb.connect.iceberg.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.iceberg.util.SnapshotUtil;

/** Expires the snapshots of a table by their age and number, and deletes their files. */
final class SnapshotExpiry {
  /** An expiry reads all manifests, so it waits until it removes one in this many snapshots. */
  private static final int SHARE = 5;

  private SnapshotExpiry() {}

  /** Expires snapshots if enough are due. The newest snapshot with a position always stays. */
  static void run(Table live, TableVersion version, int snapshotsMax) {
    Map<String, String> properties = version.table().properties();
    List<Snapshot> newestFirst = new ArrayList<>();
    SnapshotUtil.currentAncestors(version.table()).forEach(newestFirst::add);
    long cutoff = 0;
    if (properties.containsKey(TableProperties.MAX_SNAPSHOT_AGE_MS)) {
      cutoff =
          System.currentTimeMillis()
              - PropertyUtil.propertyAsLong(properties, TableProperties.MAX_SNAPSHOT_AGE_MS, 0);
    }
    boolean isOverLimit = newestFirst.size() > snapshotsMax;
    if (isOverLimit) {
      cutoff =
          Math.max(
              cutoff, newestFirst.get(snapshotsMax - snapshotsMax / SHARE - 1).timestampMillis());
    }
    for (Snapshot snapshot : newestFirst) {
      cutoff = Math.min(cutoff, snapshot.timestampMillis());
      if (snapshot.summary().containsKey(Position.PROPERTY)) {
        break;
      }
    }
    long olderThan = cutoff;
    long due =
        newestFirst.stream()
            .skip(PropertyUtil.propertyAsInt(properties, TableProperties.MIN_SNAPSHOTS_TO_KEEP, 1))
            .filter(snapshot -> snapshot.timestampMillis() < olderThan)
            .count();
    if (due > 0 && (isOverLimit || due * SHARE >= newestFirst.size())) {
      live.expireSnapshots().expireOlderThan(olderThan).commit();
    }
  }
}
