package io.defradb.embedded;

import io.defradb.acp.Principal;
import io.defradb.api.PublicApi;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.Retention;
import io.defradb.db.retention.RetentionStatus;
import io.defradb.db.retention.StorageReport;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds and reports the disk space of an embedded database. Removals are local: they are no
 * deletes, and reach neither peers nor subscriptions. Truncations and changes of policies cannot be
 * rolled back, so they throw an {@link IllegalStateException} inside {@code inTransaction}.
 * Thread-safe.
 *
 * <pre>{@code
 * database.retention().policy("Reading").evictAfter(Duration.ofDays(7)).keeper(hubId).apply();
 * }</pre>
 */
@PublicApi
public final class DatabaseRetention {
  private final Retention retention;
  private final OpenResources open;
  private final Supplier<Principal> principal;
  private final Runnable requireNoTransaction;

  DatabaseRetention(
      Retention retention,
      OpenResources open,
      Supplier<Principal> principal,
      Runnable requireNoTransaction) {
    this.retention = retention;
    this.open = open;
    this.principal = principal;
    this.requireNoTransaction = requireNoTransaction;
  }

  /** Returns a builder of a new policy for a collection. */
  public RetentionBuilder policy(String collection) {
    return new RetentionBuilder(this, collection);
  }

  /** Removes the policy of a collection. Evicted documents stay evicted. */
  public void removePolicy(String collection) {
    set(collection, null);
  }

  /**
   * Returns what the policy of a collection has removed, and what waits for whom; empty if it has
   * no policy. Waits for the keepers.
   */
  public Optional<RetentionStatus> status(String collection) {
    return open.use(() -> retention.status(collection));
  }

  /** Returns the bytes of each collection. Reads the whole store. */
  public StorageReport storage() {
    return open.use(retention::storage);
  }

  /**
   * Removes all documents of a collection from this database only, and returns their number.
   *
   * @param isForced whether to remove documents that peers still need, instead of throwing
   */
  public long truncate(String collection, boolean isForced) {
    requireNoTransaction.run();
    return open.use(() -> retention.truncate(collection, principal.get(), isForced));
  }

  RetentionStatus preview(String collection, RetentionPolicy policy) {
    return open.use(() -> retention.preview(collection, policy));
  }

  void set(String collection, @Nullable RetentionPolicy policy) {
    requireNoTransaction.run();
    open.use(() -> {
      retention.set(collection, policy);
      return collection;
    });
  }
}
