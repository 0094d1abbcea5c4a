package io.defradb.db.verify;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.LogKeys;
import io.defradb.db.parallel.ParallelTask;
import io.defradb.db.txn.Inspection;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyGaps;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.StoreFile;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Checks a store while it is in use, and changes nothing. Each entry is compared with the others in
 * one snapshot. Evicted, cut and erased documents are not damage. For one thread.
 */
public final class Verifier {
  /** Limits the findings that are remembered in order to report each only once. */
  private static final int REMEMBERED_MAX = 10_000;

  /** The length of the log from which all cores share the checks. */
  private static final int SHARED_FROM = 1_000;

  private final Observer observer;
  private final long bytesPerSecond;

  private interface Check {
    Optional<Finding> run(Inspection view, StoredBlocks blocks, byte[] key, byte[] value);
  }

  /** {@code bytesPerSecond} limits the reads; 0 = no limit. */
  public Verifier(Observer observer, long bytesPerSecond) {
    this.observer = observer;
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Verifies the checksums of the files on the disk, whose content a cache may hide. */
  public void checkFiles(KeyValueStore store) {
    var pages = new Pages(observer, bytesPerSecond);
    long done = 0;
    for (StoreFile file : store.files()) {
      file.check()
          .ifPresent(damage -> observer.found(new Finding(Finding.Kind.FILE, file.name(), damage)));
      pages.pause("files", ++done, file.sizeBytes());
    }
  }

  /**
   * Verifies blocks, signatures, heads, values, indexes and the rules of writes, and decrypts all
   * other entries.
   */
  public void checkContent(StoreDatabase database) {
    Supplier<Check> readable = () -> (view, blocks, key, value) -> Optional.empty();
    scan(database, ColumnFamilies.SYSTEM, "types", readable);
    scan(database, ColumnFamilies.LOCAL, "local records", () -> EntryChecks::local);
    scan(database, ColumnFamilies.ENCRYPTION, "document keys", () -> EntryChecks::digest);
    scan(database, ColumnFamilies.PENDING, "pending blocks", () -> EntryChecks::digest);
    scan(database, LogKeys.ENTRIES, "log frames", () -> new EntryChecks()::log);
    scan(database, ColumnFamilies.BLOCK_INDEX, "block locations", readable);
    scan(database, LogKeys.IMAGES, "change images", () -> EntryChecks::image);
    scan(database, ColumnFamilies.STATE, "documents", () -> EntryChecks::document);
    scan(database, ColumnFamilies.INDEX, "index entries", () -> EntryChecks::index);
    database.inspect(
        true,
        view ->
            view.transaction().catalog().active().stream()
                .filter(it -> view.catalog().migrated().contains(it.collectionId()))
                .forEach(it -> observer.skippedValues(it.name())));
  }

  /**
   * Checks a column family. Each thread gets a check of its own, and a share of the keys and of the
   * rate.
   */
  private void scan(
      StoreDatabase database, ColumnFamily column, String step, Supplier<Check> checks) {
    int threads = database.lastSeq() < SHARED_FROM ? 1 : Runtime.getRuntime().availableProcessors();
    var shared = new SharedObserver();
    var task =
        new ParallelTask<>(
            threads,
            thread -> {
              Check check = checks.get();
              try {
                new Pages(
                        shared,
                        (bytesPerSecond + threads - 1) / threads,
                        key -> (Arrays.hashCode(key) * 0x9e3779b9 >>> 16) % threads == thread)
                    .scan(
                        database,
                        true,
                        column,
                        step,
                        (view, blocks, key, value) ->
                            examine(column, () -> check.run(view, blocks, key, value.get()))
                                .ifPresent(shared::found));
                return thread;
              } catch (RuntimeException failure) {
                shared.failure.compareAndSet(null, failure);
                throw failure;
              }
            });
    for (int i = 1; i < threads; i++) {
      ForkJoinPool.commonPool().execute(task);
    }
    task.finish();
  }

  /** Runs the check of one entry, and turns damage that prevents it into a finding. */
  private static Optional<Finding> examine(ColumnFamily column, Supplier<Optional<Finding>> check) {
    try {
      return check.get();
    } catch (DefraException failure) {
      requireDamage(failure);
      return Optional.of(new Finding(Finding.Kind.ENTRY, column.name(), failure.getMessage()));
    }
  }

  /** Passes on the reports of several threads one at a time, and each finding once. */
  private final class SharedObserver implements Observer {
    private final Set<Finding> reported = new HashSet<>();

    /** The first failure of a thread, which also ends the other threads. */
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();

    private long most;

    @Override
    public synchronized void found(Finding finding) {
      if (reported.size() == REMEMBERED_MAX) {
        reported.clear();
      }
      if (reported.add(finding)) {
        observer.found(finding);
      }
    }

    @Override
    public synchronized void progress(String step, long items) {
      RuntimeException failed = failure.get();
      if (failed != null) {
        throw failed;
      }
      most = Math.max(most, items);
      observer.progress(step, most);
    }
  }

  /** Throws an error that says nothing about the stored data, such as that of a closed store. */
  public static void requireDamage(DefraException failure) {
    if (!KeyGaps.isDamage(failure)
        && (failure.code() == ErrorCode.STORAGE_FAILED
            || failure.code().category().isRetryable())) {
      throw failure;
    }
  }
}
