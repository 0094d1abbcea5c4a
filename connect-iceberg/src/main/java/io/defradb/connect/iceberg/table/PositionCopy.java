package io.defradb.connect.iceberg.table;

import java.util.Map;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotParser;
import org.apache.iceberg.TableMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the description of the newest snapshot with a position in a table property, which outlives
 * the expiry of that snapshot by another program. A tag would also keep the snapshot's data files.
 */
final class PositionCopy {
  private static final String PROPERTY = "defradb.last-snapshot";

  private PositionCopy() {}

  /** Returns the metadata to commit, which has a copy if the commit adds a position. */
  static TableMetadata addTo(TableMetadata updated, TableMetadata base) {
    Snapshot snapshot = updated.currentSnapshot();
    if (snapshot == null
        || base.snapshot(snapshot.snapshotId()) != null
        || !snapshot.summary().containsKey(Position.PROPERTY)) {
      return updated;
    }
    return TableMetadata.buildFrom(updated)
        .setProperties(Map.of(PROPERTY, SnapshotParser.toJson(snapshot, false)))
        .build();
  }

  /** Returns the copy, or null if there is none or it cannot be read. Its files may be gone. */
  static @Nullable Snapshot in(TableMetadata metadata) {
    String json = metadata.properties().get(PROPERTY);
    try {
      return json == null ? null : SnapshotParser.fromJson(json);
    } catch (RuntimeException damaged) {
      return null;
    }
  }
}
