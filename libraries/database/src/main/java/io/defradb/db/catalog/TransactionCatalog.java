package io.defradb.db.catalog;

import io.defradb.db.Catalog;
import io.defradb.db.index.IndexBuilder;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.overlay.Overlay;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.IndexDescription;
import io.defradb.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One transaction's view of the schema catalog: the collection definitions at its start, plus its
 * own uncommitted schema changes. The transaction conflicts with changes to the collections whose
 * documents it uses. It conflicts with every change of the catalog if it did not find a collection,
 * or changes a description itself. Not thread-safe.
 */
public final class TransactionCatalog implements Catalog {
  private final Overlay overlay;
  private final IndexBuilder indexes;
  private final Set<String> changedVersions = new HashSet<>();

  /** IDs of the collections whose documents were read or written. */
  private final Set<String> used = new HashSet<>();

  /** IDs of the collections that this transaction removes, by their short IDs. */
  private final Map<Integer, String> removed = new HashMap<>();

  private final LongSupplier generations;
  private final Consumer<String> onRemoved;
  private final Consumer<CollectionVersion> beforeUniqueIndex;
  private CatalogState state;
  private boolean isChanged;

  /**
   * Creates the catalog of one transaction.
   *
   * @param generations never returns a number twice, even if the first use was never committed
   * @param onRemoved receives the ID of one version of each removed collection
   * @param beforeUniqueIndex throws if a collection cannot get a unique index
   */
  public TransactionCatalog(
      Overlay overlay,
      CatalogState state,
      IndexBuilder indexes,
      LongSupplier generations,
      Consumer<String> onRemoved,
      Consumer<CollectionVersion> beforeUniqueIndex) {
    this.beforeUniqueIndex = beforeUniqueIndex;
    this.onRemoved = onRemoved;
    this.generations = generations;
    this.overlay = overlay;
    this.state = state;
    this.indexes = indexes;
  }

  public CatalogState state() {
    return state;
  }

  public boolean isChanged() {
    return isChanged;
  }

  /** Returns the IDs of the versions that this transaction added or replaced. */
  public Set<String> changedVersions() {
    return changedVersions;
  }

  @Override
  public long generation() {
    return state.generation();
  }

  @Override
  public List<CollectionVersion> active() {
    return state.active();
  }

  @Override
  public Optional<CollectionVersion> activeByName(String name) {
    return visible(state.activeByName().get(name));
  }

  @Override
  public Optional<CollectionVersion> activeById(String collectionId) {
    return visible(state.activeById().get(collectionId));
  }

  @Override
  public Optional<CollectionVersion> byVersionId(String versionId) {
    CollectionVersion found = state.versions().get(versionId);
    return visible(found == null || found.isAwaited() ? null : found);
  }

  @Override
  public Optional<CollectionVersion> anyByVersionId(String versionId) {
    return visible(state.versions().get(versionId));
  }

  /** Notes a read of the whole catalog if nothing was found, because any change could add it. */
  private Optional<CollectionVersion> visible(@Nullable CollectionVersion found) {
    if (found == null) {
      overlay.noteRead(ColumnFamilies.SYSTEM, CatalogStore.generationKey());
    }
    return Optional.ofNullable(found);
  }

  @Override
  public List<CollectionVersion> all() {
    return state.all();
  }

  @Override
  public int shortId(String collectionId) {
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

  @Override
  public Optional<String> collectionId(int shortId) {
    return Optional.ofNullable(state.collectionsByShortId().get(shortId));
  }

  @Override
  public List<CollectionVersion> add(List<CollectionVersion> versions) {
    put(versions);
    return versions.stream()
        .map(version -> Objects.requireNonNull(state.versions().get(version.versionId())))
        .toList();
  }

  @Override
  public void put(List<CollectionVersion> versions) {
    overlay.requireWritable();
    overlay.atomically(
        () -> {
          CatalogState before = state;
          List<CollectionVersion> all = new ArrayList<>(former(versions));
          var decimals = new AddedDecimals(before, versions);
          SharedFieldPolicies.share(before, all, decimals.changes())
              .forEach(version -> all.add(withBuiltIndexes(version, decimals)));
          store(all);
          buildNewOneToOneKeys(before);
          versions.stream()
              .map(CollectionVersion::collectionId)
              .distinct()
              .forEach(collectionId -> shareIdentity(collectionId, before));
          versions.forEach(version -> noteChanged(version.versionId()));
          decimals.forEachOutdated((id, index) -> indexes.drop(overlay, shortId(id), index));
        });
  }

  /**
   * Gives all versions of a collection the key, generated and decimal fields that any of them has
   * or had, and indexes the documents by a new key.
   */
  private void shareIdentity(String collectionId, CatalogState before) {
    boolean isNew = !before.shortIds().containsKey(collectionId);
    DocumentIdentity former =
        isNew
            ? DocumentIdentity.NONE
            : identity(DocumentIdentity.NONE, before.versionsOf(collectionId));
    DocumentIdentity identity = identity(former, state.versionsOf(collectionId));
    List<CollectionVersion> lacking =
        state.versionsOf(collectionId).stream()
            .filter(version -> !version.identity().equals(identity))
            .map(version -> version.withIdentity(identity))
            .toList();
    if (!lacking.isEmpty()) {
      store(lacking);
    }
    CollectionVersion active = state.activeById().get(collectionId);
    if (active != null) {
      identity.check(active);
      SharedFieldPolicies.check(active);
      boolean isIndexed = former.hasKey() && before.activeById().containsKey(collectionId);
      if (identity.hasKey() && !isIndexed) {
        indexes.buildKeys(overlay, shortId(collectionId), active);
      }
    }
  }

  private static DocumentIdentity identity(
      DocumentIdentity first, List<CollectionVersion> versions) {
    DocumentIdentity all = first;
    for (CollectionVersion version : versions) {
      all = all.and(version.identity(), version.name());
    }
    return all;
  }

  /** Indexes and checks the existing links of relations that have become one-to-one. */
  private void buildNewOneToOneKeys(CatalogState before) {
    for (CollectionVersion version : state.active()) {
      String id = version.collectionId();
      for (CollectionField field : version.fields()) {
        if (field.isPrimary()
            && before.shortIds().containsKey(id)
            && state.isOneToOne(id, field.name())
            && !before.isOneToOne(id, field.name())) {
          indexes.buildOneToOne(overlay, shortId(id), version, field.name());
          // Conflict with concurrent transactions that set links without this rule.
          overlay.noteWrite(ColumnFamilies.SYSTEM, CatalogStore.collectionKey(id));
        }
      }
    }
  }

  @Override
  public void atomically(Runnable changes) {
    overlay.atomically(changes);
  }

  private void noteChanged(String versionId) {
    if (changedVersions.add(versionId)) {
      overlay.onUndo(() -> changedVersions.remove(versionId));
    }
  }

  /**
   * Returns the old versions of removed collections that are added again, except the added
   * versions.
   */
  private List<CollectionVersion> former(List<CollectionVersion> added) {
    Set<String> ids = added.stream().map(CollectionVersion::versionId).collect(Collectors.toSet());
    return added.stream()
        .filter(root -> root.versionId().equals(root.collectionId()))
        .filter(root -> isRemoved(root.collectionId()))
        .flatMap(
            root ->
                state.versionsOf(root.collectionId()).stream()
                    .filter(version -> !ids.contains(version.versionId()))
                    .map(version -> version.renewedFrom(root)))
        .toList();
  }

  private void store(List<CollectionVersion> versions) {
    Map<String, CollectionVersion> all = new HashMap<>(state.versions());
    Map<String, Integer> numbers = new HashMap<>(state.versionNumbers());
    Map<String, Integer> shortIds = new HashMap<>(state.shortIds());
    int lastShortId = state.lastShortId();
    for (CollectionVersion given : versions) {
      CollectionVersion version = FieldNumbers.assign(given, all.values());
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

  @Override
  public boolean isRemoved(String collectionId) {
    return !state.shortIds().containsKey(collectionId);
  }

  @Override
  public Map<String, Long> removedUpTo() {
    return state.removedUpTo();
  }

  @Override
  public void remove(Set<String> collectionIds) {
    overlay.requireWritable();
    collectionIds.forEach(this::requireUnchanged);
    CatalogState before = state;
    overlay.atomically(() -> storeRemoval(collectionIds));
    for (String collectionId : collectionIds) {
      removed.put(Objects.requireNonNull(before.shortIds().get(collectionId)), collectionId);
      List<CollectionVersion> versions = before.versionsOf(collectionId);
      CollectionVersion shown =
          versions.stream().filter(CollectionVersion::isActive).findFirst().orElse(versions.get(0));
      onRemoved.accept(shown.versionId());
    }
  }

  private void storeRemoval(Set<String> collectionIds) {
    Map<String, CollectionVersion> all = new HashMap<>(state.versions());
    Map<String, Integer> shortIds = new HashMap<>(state.shortIds());
    Map<String, Long> removedUpTo = new HashMap<>(state.removedUpTo());
    for (String collectionId : collectionIds) {
      int shortId = shortId(collectionId);
      // Conflict with concurrent transactions that add documents, which would be lost.
      overlay.noteRead(ColumnFamilies.STATE, DocumentKey.prefix(shortId));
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

  private void requireUnchanged(String collectionId) {
    if (overlay.hasWrites(ColumnFamilies.STATE, DocumentKey.range(shortId(collectionId)))) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a transaction that has changed documents of a collection cannot remove it");
    }
  }

  /**
   * Records the end of the log entries that belong to the collections removed by this transaction.
   *
   * @param lastSeq the log's last entry before those of this transaction
   * @return the changes to be stored in {@link ColumnFamilies#SYSTEM}
   */
  public SortedMap<byte[], Overlay.Change> endRemoved(long lastSeq) {
    SortedMap<byte[], Overlay.Change> entries = new TreeMap<>(Arrays::compareUnsigned);
    if (!removed.isEmpty()) {
      Map<String, Long> removedUpTo = new HashMap<>(state.removedUpTo());
      removed.forEach(
          (shortId, collectionId) -> {
            entries.put(
                CatalogStore.removedKey(collectionId, shortId),
                new Overlay.Change(CatalogStore.removed(shortId, lastSeq)));
            removedUpTo.put(collectionId, lastSeq);
          });
      state = state.withRemovedUpTo(removedUpTo);
    }
    return entries;
  }

  /** Deletes the data of the collections that this transaction removes. */
  public void deleteRemoved(WriteBatch batch) {
    removed.keySet().forEach(shortId -> RemovedData.delete(batch, shortId));
  }

  /**
   * Builds the missing indexes of a version that becomes active, because writes update only those
   * of the active version. New indexes do not reuse an ID of the previous version, which still
   * needs its indexes if this fails. An index on a field that becomes decimal is replaced in the
   * same way.
   */
  private CollectionVersion withBuiltIndexes(CollectionVersion given, AddedDecimals decimals) {
    List<IndexDescription> outdated = decimals.outdatedIndexes(given.collectionId());
    CollectionVersion before = state.versions().get(given.versionId());
    Integer shortId = state.shortIds().get(given.collectionId());
    if (!given.isActive()
        || shortId == null
        || (before != null && before.isActive() && outdated.isEmpty())) {
      return given;
    }
    List<IndexDescription> present =
        state.versionsOf(given.collectionId()).stream()
            .filter(CollectionVersion::isActive)
            .flatMap(version -> version.indexes().stream())
            .toList();
    CollectionVersion version =
        FieldNumbers.assign(decimals.declaredIn(given), state.versions().values());
    List<IndexDescription> built = new ArrayList<>();
    for (IndexDescription wanted : version.indexes()) {
      IndexDescription index = wanted;
      if (!present.contains(wanted) || outdated.contains(wanted)) {
        if (present.stream().anyMatch(other -> other.id() == wanted.id())) {
          index = wanted.withId(nextIndexId(version));
        }
        build(shortId, version, index);
      }
      built.add(index);
    }
    return given.withIndexes(built);
  }

  @Override
  public IndexDescription createIndex(CollectionVersion collection, IndexDescription index) {
    overlay.requireWritable();
    IndexDescription numbered = index.withId(nextIndexId(collection));
    List<IndexDescription> more = new ArrayList<>(collection.indexes());
    more.add(numbered);
    SharedFieldPolicies.check(collection.withIndexes(more));
    atomically(
        () -> {
          build(shortId(collection.collectionId()), collection, numbered);
          put(List.of(collection.withIndexes(more)));
        });
    return numbered;
  }

  private void build(int shortId, CollectionVersion collection, IndexDescription index) {
    if (index.isUnique() && state.shortIds().containsKey(collection.collectionId())) {
      beforeUniqueIndex.accept(collection);
    }
    indexes.build(overlay, shortId, collection, index);
  }

  private int nextIndexId(CollectionVersion collection) {
    byte[] key = CatalogStore.indexIdKey(collection.collectionId());
    byte[] stored = overlay.get(ColumnFamilies.SYSTEM, key);
    int greatest = stored == null ? 0 : ByteBuffer.wrap(stored).getInt();
    List<CollectionVersion> versions = new ArrayList<>(state.versionsOf(collection.collectionId()));
    versions.add(collection);
    for (CollectionVersion version : versions) {
      for (IndexDescription known : version.indexes()) {
        greatest = Math.max(greatest, known.id());
      }
    }
    overlay.put(ColumnFamilies.SYSTEM, key, CatalogStore.number(greatest + 1));
    return greatest + 1;
  }

  @Override
  public void dropIndex(CollectionVersion collection, String indexName) {
    List<IndexDescription> left = new ArrayList<>(collection.indexes());
    left.removeIf(index -> index.name().equals(indexName));
    atomically(
        () -> {
          put(List.of(collection.withIndexes(left)));
          // Last: if this fails after entries were spilled to disk, no query may use the index.
          collection.indexes().stream()
              .filter(index -> !left.contains(index))
              .forEach(index -> indexes.drop(overlay, shortId(collection.collectionId()), index));
        });
  }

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
    overlay.onUndo(
        () -> {
          state = stateBefore;
          isChanged = wasChanged;
        });
    state = CatalogState.of(generation, versions, numbers, shortIds, lastShortId, removedUpTo);
    isChanged = true;
  }
}
