package io.defradb.db.txn;

import io.defradb.dag.SignatureCheck;
import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.catalog.CatalogState;
import io.defradb.db.catalog.CatalogStore;
import io.defradb.db.catalog.RemovedData;
import io.defradb.db.fetch.BlockCache;
import io.defradb.db.location.BlockLocationIndex;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.CommitDecoder;
import io.defradb.db.overlay.LongSet;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.event.LogAdvanced;
import io.defradb.heap.HeapLimits;
import io.defradb.lens.Lenses;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Implements the transactional document database on an ordered key-value store, with optimistic
 * concurrency control and group commit. Concurrent commits are written in groups: one committing
 * thread writes a single batch for all queued transactions, in the order of arrival. Only this step
 * assigns log sequence numbers, so there are no gaps.
 *
 * <p>Thread-safe. Does not close the store.
 */
public final class StoreDatabase implements Database {
  private static final int OPEN_MAX = 8192;
  private static final int GROUP_MAX = 64;
  private static final int FINGERPRINTS_MAX = 2_000_000;

  private final KeyValueStore store;
  private final BlockLocationIndex locations;
  private final Durability durability;
  private final WriteSettings settings;
  private final Lenses lenses;
  private final EventBus events;
  private final SignatureCheck signatures = new SignatureCheck();
  private final CommitDecoder commitDecoder = new CommitDecoder();
  private final BlockCache blockCache = new BlockCache();
  private final ConflictWindow window = new ConflictWindow(FINGERPRINTS_MAX);
  private final Set<StoreTransaction> writing = new HashSet<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final WriteScheduler turns = new WriteScheduler(lock);
  private final List<Waiting> queue = new ArrayList<>();
  private final AtomicLong generations;
  private final AtomicLong largeTransactionBytes = new AtomicLong();
  private final AtomicLong relationshipChanges = new AtomicLong();
  private final TransactionLimits limits;
  private final LargeWriter large;
  private CatalogState catalog;
  private long committed;
  private long lastSeq;
  private long lastId;
  private int open;

  /** A queued transaction and its result. */
  private static final class Waiting {
    private final EncodedTransaction encoder;
    private long firstSeq;
    private boolean isDone;
    private @Nullable RuntimeException failure;

    Waiting(EncodedTransaction encoder) {
      this.encoder = encoder;
    }
  }

  private StoreDatabase(
      KeyValueStore store,
      Durability durability,
      WriteSettings settings,
      EventBus events,
      Lenses lenses,
      BlockLocationIndex locations,
      CatalogState catalog,
      long lastSeq,
      TransactionLimits limits) {
    this.lenses = lenses;
    this.store = store;
    this.locations = locations;
    this.durability = durability;
    this.settings = settings;
    this.events = events;
    this.catalog = catalog;
    this.generations = new AtomicLong(catalog.generation());
    this.lastSeq = lastSeq;
    this.limits = limits;
    this.large = new LargeWriter(this, store, durability, locations, lock, turns);
  }

  /** Opens the database of a store that has all column families of {@code Columns}. */
  public static StoreDatabase open(
      KeyValueStore store, Durability durability, WriteSettings settings, EventBus events) {
    return open(store, durability, settings, events, Lenses.NONE, Runnable::run);
  }

  /**
   * Opens the database with explicit transaction limits instead of those derived from the heap
   * size.
   */
  public static StoreDatabase open(
      KeyValueStore store,
      Durability durability,
      WriteSettings settings,
      EventBus events,
      TransactionLimits limits) {
    return open(store, durability, settings, events, Lenses.NONE, Runnable::run, limits);
  }

  /**
   * Opens the database with lenses and a background executor.
   *
   * @param lenses run migrations between versions of a collection
   * @param background runs work that no writer should wait for, one task at a time
   */
  public static StoreDatabase open(
      KeyValueStore store,
      Durability durability,
      WriteSettings settings,
      EventBus events,
      Lenses lenses,
      Executor background) {
    var limits = TransactionLimits.of(HeapLimits.ofProcess());
    return open(store, durability, settings, events, lenses, background, limits);
  }

  private static StoreDatabase open(
      KeyValueStore store,
      Durability durability,
      WriteSettings settings,
      EventBus events,
      Lenses lenses,
      Executor background,
      TransactionLimits limits) {
    BlockLocationIndex locations = BlockLocationIndex.open(store, background);
    try (Snapshot snapshot = store.snapshot()) {
      CatalogState catalog = CatalogStore.load(snapshot);
      RemovedData.write(RemovedData.deleteLeftovers(snapshot, catalog), store, durability);
      return new StoreDatabase(
          store,
          durability,
          settings,
          events,
          lenses,
          locations,
          catalog,
          new LogReader(snapshot).newestSeq(),
          limits);
    }
  }

  /**
   * Keeps the transaction within its memory limit: spills its writes to disk, or throws TOO_LARGE
   * if the store has no disk. Called before each change.
   */
  void makeRoom(StoreTransaction transaction) {
    long held = transaction.overlay().bytes() + transaction.ownCommits().bytes();
    if (!store.hasScratch()) {
      limits.requireBytes(held);
    } else if (held > limits.spillFrom()
        || limits.isCrowded(held, largeTransactionBytes(transaction, held))) {
      transaction.spilledCommits().spill(transaction, store);
      largeTransactionBytes(transaction, 0);
      requireRoom(transaction, 1);
    }
  }

  /**
   * Returns the bytes held by all transactions, without the small ones.
   *
   * @param held bytes held by {@code transaction}
   */
  private long largeTransactionBytes(StoreTransaction transaction, long held) {
    long counted = limits.isNoticeable(held) ? held : 0;
    long change = counted - transaction.setCounted(counted);
    return change == 0 ? largeTransactionBytes.get() : largeTransactionBytes.addAndGet(change);
  }

  void requireRoom(StoreTransaction transaction, long changes) {
    limits.requireChanges(transaction.commitCount() + changes, store.hasScratch());
  }

  Lenses lenses() {
    return lenses;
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
  BlockCache recentBlocks() {
    return blockCache;
  }

  /** Requires the lock under which the overlay's snapshot was taken. */
  LocalAccessStore accessStore(Overlay overlay) {
    return new LocalAccessStore(overlay, store, relationshipChanges);
  }

  WriteSettings settings() {
    return settings;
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
      return lastSeq;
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

  private Transaction begin(boolean isReadOnly, Origin origin) {
    lock.lock();
    try {
      // A snapshot could already contain a change that this catalog does not have yet.
      turns.awaitUntil(() -> !turns.isCatalogWritten());
      if (open >= OPEN_MAX) {
        throw new DefraException(ErrorCode.BUSY, "too many open transactions", "Max", OPEN_MAX);
      }
      var overlay = new Overlay(locations.snapshot(lastSeq), isReadOnly, limits.bytesMax());
      try {
        var transaction = new StoreTransaction(this, ++lastId, committed, overlay, catalog, origin);
        if (!isReadOnly) {
          writing.add(transaction);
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
    largeTransactionBytes(transaction, 0);
    lock.lock();
    try {
      open--;
      writing.remove(transaction);
    } finally {
      lock.unlock();
    }
  }

  /** Returns after the transaction is stored; throws if it could not be stored. */
  void commit(StoreTransaction transaction) {
    settings.blocks().helpers().busy(() -> store(transaction));
  }

  private void store(StoreTransaction transaction) {
    noteCatalog(transaction);
    if (transaction.overlay().spilled() != null) {
      large.write(transaction);
      return;
    }
    var waiting = new Waiting(new EncodedTransaction(transaction));
    lock.lock();
    try {
      queue.add(waiting);
      while (!waiting.isDone) {
        turns.awaitUntil(() -> waiting.isDone || isNextGroupFree());
        if (!waiting.isDone) {
          writeGroup();
        }
      }
    } finally {
      lock.unlock();
    }
    if (waiting.failure != null) {
      throw waiting.failure;
    }
  }

  /** Requires the lock. */
  void noteStored(StoreTransaction transaction, LargeCommit commit) {
    window.add(++committed, commit.written());
    if (transaction.ownCatalog().isChanged()) {
      catalog = transaction.ownCatalog().state();
    }
    lastSeq += commit.entries();
    events.publish(new LogAdvanced(lastSeq));
  }

  /** Requires the lock. */
  void requireNoConflict(StoreTransaction transaction) {
    pruneWindow();
    if (window.hasConflict(transaction.began(), transaction.overlay().reads())) {
      throw conflict();
    }
  }

  private boolean isNextGroupFree() {
    long entries = 0;
    for (Waiting each : nextGroup()) {
      entries += each.encoder.entries();
    }
    return turns.isFree(lastSeq, entries);
  }

  private List<Waiting> nextGroup() {
    return queue.subList(0, Math.min(GROUP_MAX, queue.size()));
  }

  private void pruneWindow() {
    long oldest = committed;
    for (StoreTransaction transaction : writing) {
      oldest = Math.min(oldest, transaction.began());
    }
    window.prune(oldest);
  }

  private static DefraException conflict() {
    return new DefraException(ErrorCode.TXN_CONFLICT, "transaction conflict. Please retry");
  }

  /** Adds the changed collection versions to the log, active ones last. */
  private static void noteCatalog(StoreTransaction transaction) {
    if (transaction.ownCatalog().changedVersions().isEmpty()) {
      return;
    }
    Catalog catalog = transaction.ownCatalog();
    transaction.ownCatalog().changedVersions().stream()
        .sorted(
            Comparator.comparing(
                    (String id) ->
                        catalog.byVersionId(id).filter(CollectionVersion::isActive).isPresent())
                .thenComparing(Comparator.naturalOrder()))
        .forEach(versionId -> transaction.noteSchema(versionId, LogEntry.Op.UPDATE));
  }

  /** Requires the lock, and releases it while the store writes. */
  private void writeGroup() {
    turns.begin();
    List<Waiting> group = new ArrayList<>(nextGroup());
    queue.subList(0, group.size()).clear();
    try {
      writeGroup(group);
    } catch (RuntimeException e) {
      fail(group, e);
    } catch (Error e) { // otherwise the waiting threads would never wake up
      fail(group, new DefraException(ErrorCode.INTERNAL, "the commit was not stored", e));
      throw e;
    } finally {
      locations.removeAbove(lastSeq); // blocks that were not stored have no location
      turns.end();
    }
  }

  @SuppressWarnings("ReferenceEquality") // every change creates a new instance
  private static boolean isAnother(CatalogState newest, CatalogState catalog) {
    return newest != catalog;
  }

  private static void fail(List<Waiting> group, RuntimeException failure) {
    for (Waiting each : group) {
      if (!each.isDone) {
        each.failure = failure;
        each.isDone = true;
      }
    }
  }

  private void writeGroup(List<Waiting> group) {
    pruneWindow();
    long seq = lastSeq;
    CatalogState newest = catalog;
    var batch = new WriteBatch();
    var groupWrites = new LongSet();
    List<Waiting> accepted = new ArrayList<>();
    for (Waiting each : group) {
      StoreTransaction transaction = each.encoder.transaction();
      LongSet reads = transaction.overlay().reads();
      if (window.hasConflict(transaction.began(), reads) || reads.isAny(groupWrites::contains)) {
        each.failure = conflict();
        each.isDone = true;
        continue;
      }
      each.firstSeq = seq + 1;
      each.encoder.addTo(batch, each.firstSeq);
      for (long fingerprint : each.encoder.written()) {
        groupWrites.add(fingerprint);
      }
      seq += each.encoder.entries();
      newest = transaction.ownCatalog().isChanged() ? transaction.ownCatalog().state() : newest;
      accepted.add(each);
    }
    turns.setCatalogWritten(isAnother(newest, catalog));
    RuntimeException failure = store(batch, accepted);
    if (failure != null) {
      fail(accepted, failure);
      return;
    }
    // Add only stored transactions to the window: others would hide the commits before them.
    for (Waiting each : accepted) {
      window.add(++committed, each.encoder.written());
      each.isDone = true;
    }
    boolean isCatalogChanged = isAnother(newest, catalog);
    catalog = newest;
    turns.setCatalogWritten(false);
    if (seq > lastSeq || isCatalogChanged) {
      lastSeq = seq;
      events.publish(new LogAdvanced(seq));
    }
  }

  /**
   * Writes without holding the lock, so that others can begin, prepare and queue transactions.
   * Returns the failure, or {@code null} on success.
   */
  private @Nullable RuntimeException store(WriteBatch batch, List<Waiting> accepted) {
    if (batch.isEmpty()) {
      return null;
    }
    lock.unlock();
    try {
      int blocks = 0;
      for (Waiting each : accepted) {
        blocks += each.encoder.blocks();
      }
      locations.makeRoom(blocks);
      accepted.forEach(each -> each.encoder.addTo(locations, each.firstSeq));
      store.write(batch, durability);
      return null;
    } catch (RuntimeException e) {
      return e;
    } finally {
      lock.lock();
    }
  }

  /**
   * Flushes the store and releases memory. Call it while the database is idle; concurrent writes
   * are safe.
   */
  public void flush() {
    CompletableFuture<Void> flushed;
    lock.lock();
    try {
      flushed = turns.isWriting() ? CompletableFuture.completedFuture(null) : locations.flush();
    } finally {
      lock.unlock();
    }
    flushed.join();
    store.flush();
  }

  @Override
  public void close() {
    lock.lock();
    try {
      turns.awaitUntil(() -> !turns.isWriting() && !turns.hasLarge() && queue.isEmpty());
      locations.close();
    } finally {
      lock.unlock();
    }
  }
}
