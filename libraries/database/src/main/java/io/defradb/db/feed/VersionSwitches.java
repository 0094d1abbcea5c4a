package io.defradb.db.feed;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.schema.CollectionVersion;

/**
 * Counts the changes of a collection's active version after which its documents show other values,
 * although they have no new commits. A new field is no such change.
 */
public final class VersionSwitches {
  private VersionSwitches() {}

  /**
   * Notes a change of the active version.
   *
   * @param isNew whether the version was added together with its activation
   */
  public static void note(
      LocalState local, CollectionVersion former, CollectionVersion active, boolean isNew) {
    long count = count(local, active.collectionId());
    boolean mayShowHiddenValues = count > 0 && !isNew;
    if (lacksFieldOf(active, former) || mayShowHiddenValues || active.transformJson() != null) {
      local.put(
          Space.VERSION_SWITCH,
          key(active.collectionId()),
          new ByteSink().varint(count + 1).toBytes());
    }
  }

  static long count(LocalState local, String collectionId) {
    byte[] stored = local.get(Space.VERSION_SWITCH, key(collectionId));
    return stored == null ? 0 : new ByteSource(stored).varint();
  }

  static boolean lacksFieldOf(CollectionVersion version, CollectionVersion other) {
    return other.fields().stream().anyMatch(field -> version.indexOf(field.name()) < 0);
  }

  private static byte[] key(String collectionId) {
    return new ByteSink().text(collectionId).toBytes();
  }
}
