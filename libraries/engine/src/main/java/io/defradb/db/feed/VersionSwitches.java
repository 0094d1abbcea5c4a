package io.defradb.db.feed;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the changes of a collection's versions after which its documents show other values,
 * although they have no new commits. A new field is no such change.
 *
 * @param count the number of all such changes
 * @param migrations the number of those that involve a migration, which can also hide documents
 */
public record VersionSwitches(long count, long migrations) {
  private static final LocalTable<String, VersionSwitches> SWITCHES =
      LocalTable.of(
          RecordKind.VERSION_SWITCH,
          Codec.TEXT,
          new Codec<>(
              (it, out) -> out.varint(it.count).varint(it.migrations),
              in -> new VersionSwitches(in.varint(), in.isAtEnd() ? 0 : in.varint())));

  /**
   * Notes what a transaction has changed in a collection that existed before.
   *
   * @param before all versions of the collection at the transaction's start
   * @param after all versions at its end
   */
  public static void note(
      LocalState local,
      List<CollectionVersion> before,
      List<CollectionVersion> after,
      CollectionVersion active) {
    CollectionVersion former =
        before.stream().filter(CollectionVersion::isActive).findFirst().orElse(null);
    boolean isSwitched = former == null || !former.versionId().equals(active.versionId());
    boolean isNew = before.stream().noneMatch(it -> it.versionId().equals(active.versionId()));
    boolean isExtended = former != null && isNew;
    boolean isMigrated =
        !migrationsOf(before, before).equals(migrationsOf(after, before))
            || (isExtended
                ? active.transformJson() != null
                : isSwitched && !migrationsOf(after, after).isEmpty());
    if (!isSwitched && !isMigrated) {
      return;
    }
    VersionSwitches stored = read(local, active.collectionId());
    boolean mayShowHiddenValues = stored.count > 0 && !isNew;
    // After a deactivation, any version may have been the last active one.
    if (former == null || lacksFieldOf(active, former) || mayShowHiddenValues || isMigrated) {
      SWITCHES.put(
          local,
          active.collectionId(),
          new VersionSwitches(stored.count + 1, stored.migrations + (isMigrated ? 1 : 0)));
    }
  }

  /** Returns by version ID the migrations of those versions whose IDs are in {@code among}. */
  private static Map<String, String> migrationsOf(
      List<CollectionVersion> versions, List<CollectionVersion> among) {
    Map<String, String> migrations = new HashMap<>();
    for (CollectionVersion version : versions) {
      String migration = version.transformJson();
      if (migration != null
          && among.stream().anyMatch(it -> it.versionId().equals(version.versionId()))) {
        migrations.put(version.versionId(), migration);
      }
    }
    return migrations;
  }

  static VersionSwitches read(LocalState local, String collectionId) {
    return SWITCHES.get(local, collectionId).orElse(new VersionSwitches(0, 0));
  }

  static boolean lacksFieldOf(CollectionVersion version, CollectionVersion other) {
    return other.fields().stream().anyMatch(field -> version.indexOf(field.name()) < 0);
  }
}
