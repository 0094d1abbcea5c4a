package io.defradb.db.catalog;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.overlay.Overlay;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The catalog with the uncommitted changes of one transaction. It writes each change to the
 * overlay, so that undoing the overlay also restores the state. Not thread-safe.
 */
final class PendingCatalog {
  private final Overlay overlay;
  private final LongSupplier generations;

  /** IDs of the collections whose documents were read or written. */
  private final Set<String> used = new HashSet<>();

  private CatalogState state;
  private boolean isChanged;

  PendingCatalog(Overlay overlay, CatalogState state, LongSupplier generations) {
    this.overlay = overlay;
    this.state = state;
    this.generations = generations;
  }

  CatalogState state() {
    return state;
  }

  boolean isChanged() {
    return isChanged;
  }

  /** Returns the short ID of a collection. The transaction then conflicts with its changes. */
  int shortId(String collectionId) {
    Integer number = state.shortIds().get(collectionId);
    if (number == null) {
      throw new DefraException(
          ErrorCode.COLLECTION_NOT_FOUND, "collection not found", "CollectionID", collectionId);
    }
    if (used.add(collectionId)) {
      overlay.noteRead(ColumnFamilies.SYSTEM, CatalogStore.collectionKey(collectionId));
    }
    return number;
  }

  /** Adds or replaces versions, and numbers new versions, fields and collections. */
  void store(List<CollectionVersion> versions) {
    Map<String, CollectionVersion> all =
        new LinkedHashMap<>(state.versions()); // stays nearly sorted
    Map<String, FieldNumbers> fieldNumbers = new HashMap<>();
    Map<String, Integer> numbers = new HashMap<>(state.versionNumbers());
    Map<String, Integer> shortIds = new HashMap<>(state.shortIds());
    int lastShortId = state.lastShortId();
    for (CollectionVersion given : versions) {
      CollectionVersion version =
          fieldNumbers
              .computeIfAbsent(given.collectionId(), id -> new FieldNumbers(state.versionsOf(id)))
              .assign(given);
      all.put(version.versionId(), version);
      int number = numbers.computeIfAbsent(version.versionId(), id -> numbers.size() + 1);
      overlay.put(
          ColumnFamilies.SYSTEM,
          CatalogStore.versionKey(version.versionId()),
          CatalogStore.version(number, version));
      if (!shortIds.containsKey(version.collectionId())) {
        int shortId = ++lastShortId;
        shortIds.put(version.collectionId(), shortId);
        overlay.put(
            ColumnFamilies.SYSTEM,
            CatalogStore.collectionKey(version.collectionId()),
            CatalogStore.number(shortId));
      }
      overlay.noteWrite(ColumnFamilies.SYSTEM, CatalogStore.collectionKey(version.collectionId()));
    }
    change(all, numbers, shortIds, lastShortId, state.removedUpTo());
  }

  /**
   * Deactivates the versions of collections, and releases their short IDs. All their log entries
   * count as removed until {@link #endRemoved}.
   */
  void storeRemoval(Set<String> collectionIds) {
    Map<String, CollectionVersion> all = new HashMap<>(state.versions());
    Map<String, Integer> shortIds = new HashMap<>(state.shortIds());
    Map<String, Long> removedUpTo = new HashMap<>(state.removedUpTo());
    for (String collectionId : collectionIds) {
      int shortId = shortId(collectionId);
      // Conflict with concurrent transactions that change documents, which would be lost uncounted.
      overlay.noteRead(ColumnFamilies.INDEX, DocumentKey.prefix(shortId));
      for (CollectionVersion version : state.versionsOf(collectionId)) {
        if (version.isActive()) {
          CollectionVersion inactive = version.withActive(false);
          int number = Objects.requireNonNull(state.versionNumbers().get(version.versionId()));
          all.put(version.versionId(), inactive);
          overlay.put(
              ColumnFamilies.SYSTEM,
              CatalogStore.versionKey(version.versionId()),
              CatalogStore.version(number, inactive));
        }
      }
      overlay.put(
          ColumnFamilies.SYSTEM,
          CatalogStore.removedKey(collectionId, shortId),
          CatalogStore.removed(shortId, Long.MAX_VALUE));
      overlay.delete(ColumnFamilies.SYSTEM, CatalogStore.collectionKey(collectionId));
      overlay.delete(ColumnFamilies.SYSTEM, CatalogStore.collectionHeadsKey(collectionId));
      shortIds.remove(collectionId);
      removedUpTo.put(collectionId, Long.MAX_VALUE);
    }
    change(all, state.versionNumbers(), shortIds, state.lastShortId(), removedUpTo);
  }

  /** Implements {@link TransactionCatalog#endRemoved} for collection IDs by their short IDs. */
  SortedMap<byte[], Overlay.Change> endRemoved(Map<Integer, String> removed, long lastSeq) {
    SortedMap<byte[], Overlay.Change> entries = new TreeMap<>(Arrays::compareUnsigned);
    if (!removed.isEmpty()) {
      Map<String, Long> removedUpTo = new HashMap<>(state.removedUpTo());
      removed.forEach((shortId, collectionId) -> {
        entries.put(
            CatalogStore.removedKey(collectionId, shortId),
            new Overlay.Change(CatalogStore.removed(shortId, lastSeq)));
        removedUpTo.put(collectionId, lastSeq);
      });
      state = state.withRemovedUpTo(removedUpTo);
    }
    return entries;
  }

  /** Replaces the state by a new generation, which conflicts with every other catalog change. */
  private void change(
      Map<String, CollectionVersion> versions,
      Map<String, Integer> numbers,
      Map<String, Integer> shortIds,
      int lastShortId,
      Map<String, Long> removedUpTo) {
    long generation = generations.getAsLong();
    overlay.noteRead(ColumnFamilies.SYSTEM, CatalogStore.generationKey());
    overlay.put(
        ColumnFamilies.SYSTEM,
        CatalogStore.generationKey(),
        ByteBuffer.allocate(Long.BYTES).putLong(generation).array());
    CatalogState stateBefore = state;
    boolean wasChanged = isChanged;
    overlay.onUndo(() -> {
      state = stateBefore;
      isChanged = wasChanged;
    });
    state = CatalogState.of(generation, versions, numbers, shortIds, lastShortId, removedUpTo);
    isChanged = true;
  }
}
