package io.defradb.db.txn;

import io.defradb.crypto.Signer;
import io.defradb.dag.SignatureCheck;
import io.defradb.db.Catalog;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.DeliveryProgress;
import io.defradb.db.EvictedWrites;
import io.defradb.db.ExternalAccess;
import io.defradb.db.GroupRouting;
import io.defradb.db.ReadListener;
import io.defradb.db.Transaction;
import io.defradb.db.account.DeliveryMarks;
import io.defradb.db.apply.SizeLimits;
import io.defradb.db.catalog.CatalogState;
import io.defradb.db.catalog.CatalogStore;
import io.defradb.db.catalog.RemovedData;
import io.defradb.db.fetch.BlockCache;
import io.defradb.db.location.BlockFinder;
import io.defradb.db.location.BlockIndex;
import io.defradb.db.location.IndexSnapshot;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.CommitDecoder;
import io.defradb.db.order.IndexOrders;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.retention.removal.Removal;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.lens.Lenses;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the transactional document database on an ordered key-value store, with optimistic
 * concurrency control. It opens transactions, and passes their commits to a {@link GroupCommitter},
 * or to a {@link LargeWriter} if they were spilled to disk.
 *
 * <p>Thread-safe. Does not close the store.
 */
public final class StoreDatabase implements Database {
  private static final int OPEN_MAX = 8192;

  private final KeyValueStore store;
  private final DatabaseOptions options;
  private final BlockIndex blockIndex;
  private final SignatureCheck signatures = new SignatureCheck();
  private final CommitDecoder commitDecoder = new CommitDecoder();
  private final SizeLimits sizeLimits = new SizeLimits();
  private final Object removalLock = new Object();
  private volatile BlockCache blockCache = new BlockCache();
  private final AtomicLong generations;
  private final AtomicLong relationshipChanges = new AtomicLong();
  private final TransactionMemory memory;
  private final GroupCommitter groups;
  private final LargeWriter large;
  private final CommitOrder order = new CommitOrder();
  private final SharedSyncs syncs;

  /** Guards the fields below. */
  private final ReentrantLock lock = new ReentrantLock();

  private final WriteScheduler scheduler = new WriteScheduler(lock);
  private final CommittedState state;
  private volatile @Nullable ReadListener readListener;
  private volatile DeliveryProgress deliveryProgress = DeliveryMarks::undelivered;
  private volatile Supplier<Optional<GroupRouting>> groupRouting = Optional::empty;
  private volatile @Nullable ExternalAccess externalAccess;
  private volatile @Nullable EvictedWrites evictedWrites;
  private long lastId;
  private int open;

  private StoreDatabase(
      KeyValueStore store, DatabaseOptions options, BlockIndex blockIndex, CommittedState state) {
    this.store = store;
    this.options = options;
    this.blockIndex = blockIndex;
    this.state = state;
    this.generations = new AtomicLong(state.catalog().generation());
    this.memory = new TransactionMemory(store, options.limits());
    this.syncs = new SharedSyncs(store, options.syncing(), state::lastSeq);
    this.groups =
        new GroupCommitter(state, store, options.durability(), syncs, blockIndex, lock, scheduler);
    this.large = new LargeWriter(state, store, options.durability(), blockIndex, lock, scheduler);
  }

  /**
   * Opens the database of a store that has all {@code ColumnFamilies}.
   *
   * @param events is notified when the log has grown
   */
  public static StoreDatabase open(KeyValueStore store, DatabaseOptions options, EventBus events) {
    try (Snapshot snapshot = store.snapshot()) {
      CatalogState catalog = CatalogStore.load(snapshot);
      RemovedData.write(
          RemovedData.deleteLeftovers(snapshot, catalog), store, options.durability());
      var state = new CommittedState(catalog, new LogReader(snapshot).newestSeq(), events);
      BlockIndex blockIndex = BlockIndex.open(store, state::lastSeq, options.background());
      return new StoreDatabase(store, options, blockIndex, state);
    }
  }

  public BlockIndex blockIndex() {
    return blockIndex;
  }

  /** Returns the sorted entries of the indexes. */
  public IndexOrders orders() {
    return settings().indexes().orders();
  }

  /** Returns the collections that accept no more data. */
  public SizeLimits sizeLimits() {
    return sizeLimits;
  }

  /**
   * Runs a removal in a transaction of its own, and again after a conflict. Removals run one at a
   * time.
   */
  public <T> T remove(Function<Removal, T> work) {
    synchronized (removalLock) {
      return ConflictRetry.OWN.run(() -> {
        try (StoreTransaction transaction = begin(false, Origin.LOCAL)) {
          Removal removal = transaction.beginRemoval();
          T result = work.apply(removal);
          removal.finish();
          orders().duringRemoval(transaction::commit, this::lastSeq);
          if (!removal.log().seqs().isEmpty()) {
            blockCache = new BlockCache();
          }
          return result;
        }
      });
    }
  }

  /** Runs work on the stored entries in a transaction of its own, and commits it. */
  public void inspect(boolean isReadOnly, Consumer<Inspection> work) {
    try (StoreTransaction transaction = begin(isReadOnly, Origin.LOCAL)) {
      work.accept(
          new Inspection(
              transaction,
              transaction.overlay(),
              transaction.blocks(),
              transaction.ownCatalog().state(),
              settings().indexes()));
      transaction.commit();
    }
  }

  /** Runs work that replaces frames of the log like {@link #inspect}, while no removal runs. */
  public void rewriteLog(Consumer<Inspection> work) {
    synchronized (removalLock) {
      ConflictRetry.OWN.execute(() -> inspect(false, work));
    }
  }

  TransactionMemory memory() {
    return memory;
  }

  Lenses lenses() {
    return options.lenses();
  }

  /** Returns the signature check that all merges share. */
  SignatureCheck signatures() {
    return signatures;
  }

  /** Returns the decoder that all merges share. */
  CommitDecoder commitDecoder() {
    return commitDecoder;
  }

  /** Returns the cache that all transactions share. */
  BlockCache blockCache() {
    return blockCache;
  }

  /** Requires the lock under which the overlay's snapshot was taken. */
  LocalAccessStore accessStore(Overlay overlay) {
    return new LocalAccessStore(overlay, store, relationshipChanges);
  }

  WriteSettings settings() {
    return options.writes();
  }

  /**
   * Returns a new catalog generation. It is never reused, so that cached values of different
   * catalogs are not mixed up.
   */
  long nextGeneration() {
    return generations.incrementAndGet();
  }

  /** Returns the highest sequence number of the log. */
  public long lastSeq() {
    lock.lock();
    try {
      return state.lastSeq();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long commitCount() {
    lock.lock();
    try {
      return state.commitCount();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Transaction begin(boolean isReadOnly) {
    return begin(isReadOnly, Origin.LOCAL);
  }

  @Override
  public Transaction begin(Origin origin) {
    return begin(false, origin);
  }

  @Override
  public <T extends @Nullable Object> T retrying(int retriesMax, Supplier<T> work) {
    return order.retrying(retriesMax, work);
  }

  @Override
  public void sync() {
    syncs.sync();
  }

  @Override
  public CompletionStage<Void> whenSynced() {
    return syncs.whenSynced();
  }

  @Override
  public Optional<ErrorCode> storeFailure() {
    return store.failure().map(DefraException::code);
  }

  @Override
  public long syncedSeq() {
    return syncs.syncedSeq();
  }

  @Override
  public Transaction beginSynced() {
    Transaction transaction = begin(true);
    try {
      if (!syncs.advanceIfSynced() && transaction.log().newestSeq() > syncedSeq()) {
        sync();
      }
      return transaction;
    } catch (RuntimeException | Error e) {
      transaction.close();
      throw e;
    }
  }

  @Override
  public void onRead(ReadListener listener) {
    readListener = listener;
  }

  @Override
  public void useDeliveryProgress(@Nullable DeliveryProgress progress) {
    deliveryProgress = progress == null ? DeliveryMarks::undelivered : progress;
  }

  @Override
  public void useGroupRouting(Supplier<Optional<GroupRouting>> source) {
    groupRouting = source;
  }

  @Override
  public Optional<GroupRouting> groupRouting() {
    return groupRouting.get();
  }

  @Override
  public void useEvictedWrites(@Nullable EvictedWrites source) {
    evictedWrites = source;
  }

  @Override
  public EvictedWrites evictedWrites() {
    return Objects.requireNonNullElse(evictedWrites, Database.super.evictedWrites());
  }

  DeliveryProgress deliveryProgress() {
    return deliveryProgress;
  }

  @Nullable ReadListener readListener() {
    return readListener;
  }

  @Override
  public void signWholeCommits(boolean isWhole) {
    settings().blocks().signWholeCommits(isWhole);
  }

  /** Lets a service decide on the access to documents in all later transactions. */
  public void useExternalAccess(ExternalAccess access) {
    externalAccess = access;
  }

  @Nullable ExternalAccess externalAccess() {
    return externalAccess;
  }

  /** Signs all later commits with a key. */
  public void signWith(Signer signer) {
    settings().blocks().signWith(signer);
  }

  /** Rejects new documents of types with a policy until {@link #signWith} gives them an owner. */
  public void expectSigner() {
    settings().blocks().expectSigner();
  }

  private StoreTransaction begin(boolean isReadOnly, Origin origin) {
    lock.lock();
    try {
      // A snapshot could already contain a change that this catalog does not have yet.
      scheduler.awaitUntil(() -> !scheduler.isCatalogWritten());
      if (open >= OPEN_MAX) {
        throw new DefraException(ErrorCode.BUSY, "too many open transactions", "Max", OPEN_MAX);
      }
      IndexSnapshot snapshot = blockIndex.snapshot();
      var overlay = new Overlay(snapshot.store(), isReadOnly, options.limits().bytesMax());
      try {
        var transaction =
            new StoreTransaction(
                this,
                ++lastId,
                state.commitCount(),
                overlay,
                new BlockFinder(snapshot, overlay),
                state.catalog(),
                origin);
        if (!isReadOnly) {
          state.addWriter(transaction);
        }
        open++;
        return transaction;
      } catch (RuntimeException | Error e) {
        overlay.close();
        throw e;
      }
    } finally {
      lock.unlock();
    }
  }

  void ended(StoreTransaction transaction) {
    memory.release(transaction);
    lock.lock();
    try {
      open--;
      state.removeWriter(transaction);
    } finally {
      lock.unlock();
    }
  }

  /** Returns after the transaction is stored; throws if it could not be stored. */
  void commit(StoreTransaction transaction) {
    logCatalogChanges(transaction);
    order.commit(transaction, () -> settings().blocks().idleCores().busy(() -> write(transaction)));
  }

  private void write(StoreTransaction transaction) {
    if (transaction.overlay().spilled() != null) {
      large.write(transaction);
    } else {
      groups.commit(transaction);
    }
  }

  /** Adds the changed collection versions to the log, active ones last. */
  private static void logCatalogChanges(StoreTransaction transaction) {
    if (transaction.ownCatalog().changedVersions().isEmpty()) {
      return;
    }
    transaction.noteVersionSwitches();
    Catalog catalog = transaction.ownCatalog();
    transaction.ownCatalog().changedVersions().stream()
        .sorted(
            Comparator.comparing((String id) ->
                    catalog.byVersionId(id).filter(CollectionVersion::isActive).isPresent())
                .thenComparing(Comparator.naturalOrder()))
        .forEach(versionId -> transaction.noteSchema(versionId, LogEntry.Op.UPDATE));
  }

  /**
   * Flushes the store and releases memory. Call it while the database is idle; concurrent writes
   * are safe.
   */
  public void flush() {
    blockIndex.flush();
    store.flush();
  }

  @Override
  public void close() {
    lock.lock();
    try {
      scheduler.awaitUntil(
          () -> !scheduler.isWriting() && !scheduler.hasLarge() && !groups.hasQueued());
      blockIndex.close();
    } finally {
      lock.unlock();
    }
  }
}
