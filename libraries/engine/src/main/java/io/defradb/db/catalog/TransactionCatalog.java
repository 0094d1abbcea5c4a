package io.defradb.db.catalog;

import io.defradb.db.Catalog;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexBuilder;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.VersionNumbers;
import io.defradb.db.overlay.Overlay;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.IndexDescription;
import io.defradb.storage.WriteBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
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
public final class TransactionCatalog implements Catalog, VersionNumbers {
  private final Overlay overlay;
  private final PendingCatalog pending;
  private final CatalogIndexes indexes;
  private final Consumer<String> onRemoved;
  private final Set<String> changedVersions = new HashSet<>();

  /** IDs of the collections that this transaction removes, by their short IDs. */
  private final Map<Integer, String> removed = new HashMap<>();

  /**
   * Creates the catalog of one transaction.
   *
   * @param generations never returns a number twice, even if the first use was never committed
   * @param onRemoved receives the ID of one version of each removed collection
   * @param beforeUniqueIndex throws if a collection cannot get a unique index
   * @param beforeKey throws if a collection cannot get a key
   */
  public TransactionCatalog(
      Overlay overlay,
      CatalogState state,
      IndexBuilder indexes,
      LongSupplier generations,
      Consumer<String> onRemoved,
      Consumer<CollectionVersion> beforeUniqueIndex,
      Consumer<CollectionVersion> beforeKey) {
    this.overlay = overlay;
    this.pending = new PendingCatalog(overlay, state, generations);
    this.indexes = new CatalogIndexes(overlay, pending, indexes, beforeUniqueIndex, beforeKey);
    this.onRemoved = onRemoved;
  }

  public CatalogState state() {
    return pending.state();
  }

  @Override
  public int number(String versionId) {
    return state().number(versionId);
  }

  @Override
  public @Nullable CollectionVersion version(int number) {
    return state().version(number);
  }

  public boolean isChanged() {
    return pending.isChanged();
  }

  /** Returns the IDs of the versions that this transaction added or replaced. */
  public Set<String> changedVersions() {
    return changedVersions;
  }

  @Override
  public long generation() {
    return state().generation();
  }

  @Override
  public List<CollectionVersion> active() {
    return state().active();
  }

  @Override
  public Optional<CollectionVersion> activeByName(String name) {
    return visible(state().activeByName().get(name));
  }

  @Override
  public Optional<CollectionVersion> activeById(String collectionId) {
    return visible(state().activeById().get(collectionId));
  }

  @Override
  public Optional<CollectionVersion> byVersionId(String versionId) {
    CollectionVersion found = state().versions().get(versionId);
    return visible(found == null || found.isAwaited() ? null : found);
  }

  @Override
  public Optional<CollectionVersion> anyByVersionId(String versionId) {
    return visible(state().versions().get(versionId));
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
    return state().all();
  }

  @Override
  public List<CollectionVersion> versionsOf(String collectionId) {
    return state().versionsOf(collectionId);
  }

  @Override
  public int shortId(String collectionId) {
    return pending.shortId(collectionId);
  }

  @Override
  public Optional<String> collectionId(int shortId) {
    return Optional.ofNullable(state().collectionsByShortId().get(shortId));
  }

  @Override
  public List<CollectionVersion> add(List<CollectionVersion> versions) {
    put(versions);
    return versions.stream()
        .map(version -> Objects.requireNonNull(state().versions().get(version.versionId())))
        .toList();
  }

  @Override
  public void put(List<CollectionVersion> versions) {
    overlay.requireWritable();
    overlay.atomically(() -> apply(versions));
  }

  /**
   * Stores versions, and brings the other versions and the indexes of their collections in line.
   */
  private void apply(List<CollectionVersion> versions) {
    CatalogState before = state();
    if (before.versions().isEmpty()) { // a new store has no index entries to upgrade
      overlay.put(ColumnFamilies.LOCAL, DocumentIndexes.ARE_NORMAL.storedKey(), new byte[0]);
    }
    var decimals = new AddedDecimals(before, versions);
    List<CollectionVersion> all = new ArrayList<>(renewedVersions(versions));
    for (CollectionVersion version : SharedFieldPolicies.share(before, all, decimals.changes())) {
      all.add(indexes.withBuiltIndexes(version, decimals));
    }
    pending.store(all);

    indexes.buildNewOneToOneKeys(before);
    versions.stream()
        .map(CollectionVersion::collectionId)
        .distinct()
        .forEach(collectionId -> shareIdentity(collectionId, before));
    versions.forEach(version -> noteChanged(version.versionId()));
    decimals.forEachOutdated(indexes::drop);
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
    DocumentIdentity identity = identity(former, state().versionsOf(collectionId));
    List<CollectionVersion> lacking =
        state().versionsOf(collectionId).stream()
            .filter(version -> !version.identity().equals(identity))
            .map(version -> version.withIdentity(identity))
            .toList();
    if (!lacking.isEmpty()) {
      pending.store(lacking);
    }
    CollectionVersion active = state().activeById().get(collectionId);
    if (active != null) {
      identity.check(active);
      SharedFieldPolicies.check(active);
      boolean isIndexed = former.hasKey() && before.activeById().containsKey(collectionId);
      if (identity.hasKey() && !former.hasKey() && before.shortIds().containsKey(collectionId)) {
        indexes.beforeKey().accept(active);
      }
      if (identity.hasKey() && !isIndexed) {
        indexes.buildKeys(active);
      }
    }
  }

  /** Combines an identity with those that the versions declare. */
  private static DocumentIdentity identity(
      DocumentIdentity first, List<CollectionVersion> versions) {
    DocumentIdentity all = first;
    for (CollectionVersion version : versions) {
      all = all.equals(version.identity()) ? all : all.and(version.identity(), version.name());
    }
    return all;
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
  private List<CollectionVersion> renewedVersions(List<CollectionVersion> added) {
    Set<String> ids = added.stream().map(CollectionVersion::versionId).collect(Collectors.toSet());
    return added.stream()
        .filter(root -> root.versionId().equals(root.collectionId()))
        .filter(root -> isRemoved(root.collectionId()))
        .flatMap(root ->
            state().versionsOf(root.collectionId()).stream()
                .filter(version -> !ids.contains(version.versionId()))
                .map(version -> version.renewedFrom(root)))
        .toList();
  }

  @Override
  public boolean isRemoved(String collectionId) {
    return !state().shortIds().containsKey(collectionId);
  }

  @Override
  public Map<String, Long> removedUpTo() {
    return state().removedUpTo();
  }

  @Override
  public void remove(Set<String> collectionIds) {
    overlay.requireWritable();
    collectionIds.forEach(this::requireUnchanged);
    CatalogState before = state();
    overlay.atomically(() -> pending.storeRemoval(collectionIds));
    for (String collectionId : collectionIds) {
      removed.put(Objects.requireNonNull(before.shortIds().get(collectionId)), collectionId);
      List<CollectionVersion> versions = before.versionsOf(collectionId);
      CollectionVersion shown =
          versions.stream()
              .filter(CollectionVersion::isActive)
              .findFirst()
              .orElse(versions.getFirst());
      onRemoved.accept(shown.versionId());
    }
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
    return pending.endRemoved(removed, lastSeq);
  }

  /** Deletes the data of the collections that this transaction removes. */
  public void deleteRemoved(WriteBatch batch) {
    removed.keySet().forEach(shortId -> RemovedData.delete(batch, shortId));
  }

  @Override
  public IndexDescription createIndex(CollectionVersion collection, IndexDescription index) {
    overlay.requireWritable();
    IndexDescription numbered = index.withId(indexes.nextIndexId(collection));
    List<IndexDescription> more = new ArrayList<>(collection.indexes());
    more.add(numbered);
    SharedFieldPolicies.check(collection.withIndexes(more));
    atomically(() -> {
      indexes.build(shortId(collection.collectionId()), collection, numbered);
      put(List.of(collection.withIndexes(more)));
    });
    return numbered;
  }

  @Override
  public void dropIndex(CollectionVersion collection, String indexName) {
    List<IndexDescription> left = new ArrayList<>(collection.indexes());
    left.removeIf(index -> index.name().equals(indexName));
    atomically(() -> {
      put(List.of(collection.withIndexes(left)));
      // Last: if this fails after entries were spilled to disk, no query may use the index.
      collection.indexes().stream()
          .filter(index -> !left.contains(index))
          .forEach(index -> indexes.drop(collection.collectionId(), index));
    });
  }
}
