package io.defradb.db;

import io.defradb.db.log.Origin;
import io.defradb.error.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the storage engine, through whose transactions all documents, schemas and
 * commits are read and written. Thread-safe; a {@link Transaction} is for one thread at a time.
 */
public interface Database extends AutoCloseable {
  /**
   * Opens a transaction on the current state. Close it; closing discards an uncommitted one.
   *
   * @throws io.defradb.error.DefraException BUSY if too many are open
   */
  Transaction begin(boolean isReadOnly);

  /** Opens a write transaction. The log records {@code origin} as the source of its commits. */
  Transaction begin(Origin origin);

  /**
   * Runs work as {@link ConflictRetry#run} does. While it is repeated, the commits with which it
   * would conflict again wait for it.
   */
  default <T extends @Nullable Object> T retrying(int retriesMax, Supplier<T> work) {
    return new ConflictRetry(retriesMax).run(work);
  }

  /** Returns what a function reads in a read-only transaction of its own. */
  default <T extends @Nullable Object> T read(Function<Transaction, T> reader) {
    try (Transaction transaction = begin(true)) {
      return reader.apply(transaction);
    }
  }

  /**
   * Waits until everything that a transaction can see at this moment survives a power failure. Call
   * it between reading or committing, and telling another program a position or an acknowledgement.
   * Writers do not wait for it.
   *
   * @throws io.defradb.error.DefraException STORAGE_FULL, STORAGE_FAILED
   */
  default void sync() {}

  /**
   * Does what {@link #sync} does, without blocking. Callers that share a sync get the same stage.
   * Dependent actions may run on the thread that syncs, so they must be short.
   */
  default CompletionStage<Void> whenSynced() {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns STORAGE_FULL, STORAGE_FAILED or CORRUPT if the store does not work fully. */
  default Optional<ErrorCode> storeFailure() {
    return Optional.empty();
  }

  /** Returns a number that changes with each commit, also of local records. Does not read. */
  default long commitCount() {
    return 0;
  }

  /** Returns a sequence number up to which the log survives a power failure. It does not block. */
  default long syncedSeq() {
    return Long.MAX_VALUE;
  }

  /**
   * Opens a read-only transaction whose log survives a power failure. Use it to read commits and
   * positions for another program.
   */
  default Transaction beginSynced() {
    return begin(true);
  }

  /**
   * Chooses whether each later mutation gets one signature, which covers its field blocks by their
   * CIDs. Otherwise the first block of each field is also signed, as the Go node does it.
   */
  default void signWholeCommits(boolean isWhole) {
    throw new UnsupportedOperationException("this database does not sign commits");
  }

  /**
   * Sets the source of {@link Transaction#undelivered}. {@code null} = replication is not running,
   * and its last stored progress applies.
   */
  default void useDeliveryProgress(@Nullable DeliveryProgress progress) {}

  /** Sets {@link #evictedWrites}; {@code null} = no keeper is reachable. */
  default void useEvictedWrites(@Nullable EvictedWrites source) {}

  /** Returns the way to write documents that this node has evicted. */
  default EvictedWrites evictedWrites() {
    return (eviction, patience) -> false;
  }

  /** Sets the source of {@link #groupRouting}. */
  default void useGroupRouting(Supplier<Optional<GroupRouting>> source) {}

  /** Returns the current rules of this hub's group; empty unless the node is a hub of a fleet. */
  default Optional<GroupRouting> groupRouting() {
    return Optional.empty();
  }

  /** Sets the listener that is told of {@link Transaction#noteRead} in later transactions. */
  default void onRead(ReadListener listener) {}

  @Override
  void close();
}
