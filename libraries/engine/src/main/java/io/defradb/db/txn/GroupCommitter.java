package io.defradb.db.txn;

import io.defradb.db.catalog.CatalogState;
import io.defradb.db.local.OverlayLocalState;
import io.defradb.db.location.BlockIndex;
import io.defradb.db.overlay.LongSet;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Commits concurrent transactions in groups: one committing thread writes a single batch for all
 * queued transactions, in the order of arrival. Sequence numbers are assigned only to transactions
 * without a conflict.
 *
 * <p>A group shares one sync, and becomes visible after it. Meanwhile, the transactions of the next
 * group run, sign and encode their commits on their own threads. A change of the catalog is always
 * synced, and a group of repeatable transactions is left to the next sync.
 *
 * <p>All private methods require the database's lock. Only {@link #writeUnlocked} releases it.
 */
final class GroupCommitter {
  private static final int GROUP_MAX = 64;

  private final CommittedState state;
  private final KeyValueStore store;
  private final Durability durability;
  private final SharedSyncs syncs;
  private final BlockIndex blockIndex;
  private final ReentrantLock lock;
  private final WriteScheduler scheduler;
  private final List<Waiting> queue = new ArrayList<>();

  /** A queued transaction and its result. */
  private static final class Waiting {
    private final EncodedTransaction encoded;
    private long firstSeq;
    private boolean isDone;
    private @Nullable RuntimeException failure;

    Waiting(EncodedTransaction encoded) {
      this.encoded = encoded;
    }

    void fail(RuntimeException cause) {
      if (!isDone) {
        failure = cause;
        isDone = true;
      }
    }
  }

  /**
   * The transactions of a group that have no conflict, and their combined effect.
   *
   * @param catalog the changed catalog; {@code null} = unchanged
   */
  private record Accepted(
      List<Waiting> members, WriteBatch batch, long lastSeq, @Nullable CatalogState catalog) {}

  GroupCommitter(
      CommittedState state,
      KeyValueStore store,
      Durability durability,
      SharedSyncs syncs,
      BlockIndex blockIndex,
      ReentrantLock lock,
      WriteScheduler scheduler) {
    this.state = state;
    this.store = store;
    this.durability = durability;
    this.syncs = syncs;
    this.blockIndex = blockIndex;
    this.lock = lock;
    this.scheduler = scheduler;
  }

  /** Returns after the transaction is stored; throws if it could not be stored. */
  void commit(StoreTransaction transaction) {
    var waiting = new Waiting(new EncodedTransaction(transaction));
    lock.lock();
    try {
      queue.add(waiting);
      while (!waiting.isDone) {
        scheduler.awaitUntil(() -> waiting.isDone || canWriteNextGroup());
        if (!waiting.isDone) {
          commitNextGroup();
        }
      }
    } finally {
      lock.unlock();
    }
    if (waiting.failure != null) {
      throw waiting.failure;
    }
  }

  /** Returns whether transactions wait for their group. Requires the lock. */
  boolean hasQueued() {
    return !queue.isEmpty();
  }

  private boolean canWriteNextGroup() {
    long entries = 0;
    for (Waiting each : nextGroup()) {
      entries += each.encoded.entries();
    }
    return scheduler.isFree(state.lastSeq(), entries);
  }

  private List<Waiting> nextGroup() {
    return queue.subList(0, Math.min(GROUP_MAX, queue.size()));
  }

  private void commitNextGroup() {
    scheduler.begin();
    List<Waiting> group = new ArrayList<>(nextGroup());
    queue.subList(0, group.size()).clear();
    try {
      Accepted accepted = accept(group);
      scheduler.setCatalogWritten(accepted.catalog != null);
      if (!accepted.batch.isEmpty()) {
        writeUnlocked(accepted);
      }
      publish(accepted);
    } catch (RuntimeException e) {
      group.forEach(each -> each.fail(e));
    } catch (Error e) { // otherwise the waiting threads would never wake up
      var failure = new DefraException(ErrorCode.INTERNAL, "the commit was not stored", e);
      group.forEach(each -> each.fail(failure));
      throw e;
    } finally {
      scheduler.end();
    }
  }

  /** Fails the transactions that conflict, and numbers the log entries of the others. */
  private Accepted accept(List<Waiting> group) {
    state.prune();
    long seq = state.lastSeq();
    CatalogState catalog = null;
    var batch = new WriteBatch();
    var groupWrites = new LongSet();
    List<Waiting> members = new ArrayList<>();
    for (Waiting each : group) {
      StoreTransaction transaction = each.encoded.transaction();
      if (state.hasConflict(transaction)
          || transaction.overlay().reads().isAny(groupWrites::contains)) {
        each.fail(CommittedState.conflict());
        continue;
      }
      each.firstSeq = seq + 1;
      each.encoded.addTo(batch, each.firstSeq);
      for (long fingerprint : each.encoded.written()) {
        groupWrites.add(fingerprint);
      }
      seq += each.encoded.entries();
      if (transaction.ownCatalog().isChanged()) {
        catalog = transaction.ownCatalog().state();
      }
      members.add(each);
    }
    return new Accepted(members, batch, seq, catalog);
  }

  /** Writes without the lock, so that other threads can begin, prepare and queue transactions. */
  private void writeUnlocked(Accepted accepted) {
    lock.unlock();
    try {
      accepted.members.forEach(each -> each.encoded.addTo(blockIndex, each.firstSeq));
      write(accepted);
    } finally {
      lock.lock();
    }
  }

  private void write(Accepted accepted) {
    accepted.batch.setUrgent(
        accepted.members.stream().allMatch(it -> it.encoded.transaction().isUrgent()));
    accepted.batch.setFreeingSpace(
        (accepted.members.size() == 1
                && accepted.members.getFirst().encoded.transaction().isRemoval())
            || accepted.batch.operations().stream()
                .allMatch(OverlayLocalState::isDeliveryProgress));
    store.write(accepted.batch, durability(accepted));
  }

  private Durability durability(Accepted accepted) {
    if (accepted.catalog != null) {
      return Durability.SYNC;
    }
    return accepted.members.stream().allMatch(it -> it.encoded.transaction().isRepeatable())
        ? Durability.DEFERRED
        : durability;
  }

  private void publish(Accepted stored) {
    for (Waiting each : stored.members) {
      state.addWrites(each.encoded.written());
      each.isDone = true;
    }
    if (!stored.batch.isEmpty() && durability(stored) == Durability.SYNC) {
      syncs.noteSynced(stored.lastSeq);
    }
    scheduler.setCatalogWritten(false); // a listener may begin a transaction
    if (stored.catalog != null) {
      state.advance(stored.lastSeq, stored.catalog);
    } else if (stored.lastSeq > state.lastSeq()) {
      state.advance(stored.lastSeq, state.catalog());
    }
  }
}
