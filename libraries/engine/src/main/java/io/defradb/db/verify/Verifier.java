package io.defradb.db.verify;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.LogKeys;
import io.defradb.db.txn.Inspection;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyGaps;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.StoreFile;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Checks a store while it is in use, and changes nothing. Each entry is compared with the others in
 * one snapshot. Evicted, cut and erased documents are not damage. For one thread.
 */
public final class Verifier {
  /** Limits the findings that are remembered in order to report each only once. */
  private static final int REMEMBERED_MAX = 10_000;

  private final Observer observer;
  private final Pages pages;

  private interface Check {
    Optional<Finding> run(Inspection view, StoredBlocks blocks, byte[] key, byte[] value);
  }

  /** {@code bytesPerSecond} limits the reads; 0 = no limit. */
  public Verifier(Observer observer, long bytesPerSecond) {
    this.observer = observer;
    this.pages = new Pages(observer, bytesPerSecond);
  }

  /** Verifies the checksums of the files on the disk, whose content a cache may hide. */
  public void checkFiles(KeyValueStore store) {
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
    Check readable = (view, blocks, key, value) -> Optional.empty();
    scan(database, ColumnFamilies.SYSTEM, "types", readable);
    scan(database, ColumnFamilies.LOCAL, "local records", EntryChecks::local);
    scan(database, ColumnFamilies.ENCRYPTION, "document keys", EntryChecks::digest);
    scan(database, ColumnFamilies.PENDING, "pending blocks", EntryChecks::digest);
    scan(database, LogKeys.ENTRIES, "log frames", new EntryChecks()::log);
    scan(database, ColumnFamilies.BLOCK_INDEX, "block locations", readable);
    scan(database, LogKeys.IMAGES, "change images", EntryChecks::image);
    scan(database, ColumnFamilies.STATE, "documents", EntryChecks::document);
    scan(database, ColumnFamilies.INDEX, "index entries", EntryChecks::index);
    database.inspect(
        true,
        view ->
            view.transaction().catalog().active().stream()
                .filter(it -> view.catalog().migrated().contains(it.collectionId()))
                .forEach(it -> observer.skippedValues(it.name())));
  }

  private void scan(StoreDatabase database, ColumnFamily column, String step, Check check) {
    Set<Finding> reported = new HashSet<>();
    pages.scan(
        database,
        true,
        column,
        step,
        (view, blocks, key, value) -> {
          Optional<Finding> finding;
          try {
            finding = check.run(view, blocks, key, value.get());
          } catch (DefraException failure) {
            requireDamage(failure);
            finding =
                Optional.of(new Finding(Finding.Kind.ENTRY, column.name(), failure.getMessage()));
          }
          if (reported.size() == REMEMBERED_MAX) {
            reported.clear();
          }
          finding.filter(reported::add).ifPresent(observer::found);
        });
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
