package io.defradb.db.restore;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.catalog.TypeHistory;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.txn.Inspection;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The collections, active versions and indexes at a point in the log, where they have changed
 * since. For one thread.
 */
final class EarlierTypes {
  private final List<CollectionVersion> changed = new ArrayList<>();
  private final Set<String> addedIds = new HashSet<>();
  private final Set<String> irreversible = new TreeSet<>();

  /** Reads the changes after a point. */
  void read(Inspection view, long point) {
    Transaction transaction = view.transaction();
    Set<String> seen = new HashSet<>();
    try (LogReader.Entries entries = transaction.log().after(point)) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        CollectionVersion version =
            entry.kind() == LogEntry.Kind.SCHEMA
                ? transaction.catalog().anyByVersionId(entry.schemaVersionId()).orElse(null)
                : null;
        if (version != null && seen.add(version.collectionId())) {
          read(view, point, version, new TypeHistory(transaction.local()).find(entry).orElse(null));
        }
      }
    }
    transaction
        .catalog()
        .removedUpTo()
        .forEach((id, seq) -> {
          if (seq >= point && seen.add(id)) {
            irreversible.add("a collection was dropped since then");
          }
        });
  }

  private void read(
      Inspection view, long point, CollectionVersion version, TypeHistory.@Nullable Before before) {
    Catalog catalog = view.transaction().catalog();
    String id = version.collectionId();
    CollectionVersion active = before == null ? null : before.active();
    if (RecordKind.FLEET_DESCRIPTION.exists(view.transaction().local())) {
      irreversible.add(
          "the type "
              + version.name()
              + " has changed since then, and a fleet describes the types");
    } else if (before != null && active == null) {
      if (!catalog.isRemoved(id)) {
        addedIds.add(id);
      }
    } else if (catalog.removedUpTo().getOrDefault(id, -1L) >= point) {
      irreversible.add(version.name() + " was dropped since then");
    } else if (active != null
        && !view.catalog().migrated().contains(id)
        && canActivate(catalog, active)) {
      changed.add(active);
    } else {
      irreversible.add("a later change of the type " + version.name() + " cannot be undone");
    }
  }

  /** Returns whether a version is unchanged except for its indexes, and its name is not taken. */
  private static boolean canActivate(Catalog catalog, CollectionVersion earlier) {
    return catalog
            .activeByName(earlier.name())
            .map(it -> it.collectionId().equals(earlier.collectionId()))
            .orElse(true)
        && catalog
            .byVersionId(earlier.versionId())
            .filter(
                stored -> stored.withActive(true).withIndexes(earlier.indexes()).equals(earlier))
            .isPresent();
  }

  /** Describes the changes that stay. */
  Set<String> irreversible() {
    return irreversible;
  }

  /** Returns whether a collection did not exist at the point. */
  boolean isAdded(String collectionId) {
    return addedIds.contains(collectionId);
  }

  /**
   * Activates the earlier versions. They get no indexes yet, which the later documents could
   * violate.
   */
  void activate(Catalog catalog) {
    List<CollectionVersion> versions = new ArrayList<>();
    for (CollectionVersion earlier : changed) {
      Optional<CollectionVersion> active = catalog.activeById(earlier.collectionId());
      if (active.filter(it -> it.versionId().equals(earlier.versionId())).isEmpty()) {
        active.ifPresent(it -> versions.add(it.withActive(false)));
        versions.add(earlier.withIndexes(List.of()));
      }
    }
    if (!versions.isEmpty()) {
      catalog.put(versions);
    }
  }

  /**
   * Restores the earlier indexes and removes the later collections, after the documents are taken
   * back.
   */
  void complete(Catalog catalog) {
    for (CollectionVersion earlier : changed) {
      Supplier<CollectionVersion> active =
          () -> catalog.activeById(earlier.collectionId()).orElseThrow();
      List<IndexDescription> present = active.get().indexes();
      present.stream()
          .filter(index -> !earlier.indexes().contains(index))
          .forEach(index -> catalog.dropIndex(active.get(), index.name()));
      earlier.indexes().stream()
          .filter(index -> !present.contains(index))
          .forEach(index -> catalog.createIndex(active.get(), index));
    }
    if (!addedIds.isEmpty()) {
      catalog.remove(addedIds);
    }
  }
}
