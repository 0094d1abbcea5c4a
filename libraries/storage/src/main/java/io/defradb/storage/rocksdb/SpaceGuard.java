package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.KeyValueStore;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects writes to RocksDB when free disk space falls below a reserve, before the disk is full.
 * After a write has failed for lack of space, RocksDB itself stops for seconds. A rejected write
 * changes nothing, and writing continues as soon as there is space.
 *
 * <p>Checks the free space once per {@value #LOOK_EVERY_BYTES} written bytes, and at every write
 * while space is short. Thread-safe.
 */
final class SpaceGuard {
  private static final long LOOK_EVERY_BYTES = 4 * 1024 * 1024;

  private final LongSupplier usableBytes;
  private final long reserveBytes;
  private final AtomicLong bytesUntilCheck = new AtomicLong();

  SpaceGuard(LongSupplier usableBytes, long reserveBytes) {
    this.usableBytes = usableBytes;
    this.reserveBytes = reserveBytes;
  }

  /**
   * Guards the disk of a directory. A {@code FileStore} needs a mount point, which a chroot lacks.
   */
  static SpaceGuard of(Path directory, long reserveBytes) {
    return new SpaceGuard(directory.toFile()::getUsableSpace, reserveBytes);
  }

  /** Throws STORAGE_FULL if a batch would use the reserve. */
  void check(long batchBytes) {
    if (bytesUntilCheck.addAndGet(-batchBytes) > 0) {
      return;
    }
    DefraException shortage = shortage(batchBytes);
    if (shortage != null) {
      throw shortage;
    }
    bytesUntilCheck.set(LOOK_EVERY_BYTES);
  }

  /** Returns whether half of the reserve remains after a batch. Removals may use the other half. */
  boolean hasHalfReserve(long batchBytes) {
    return usableBytes.getAsLong() >= reserveBytes / 2 + batchBytes;
  }

  /** Throws STORAGE_FULL if some bytes would use the last sixteenth of the reserve. */
  void checkUrgent(long bytes) {
    DefraException shortage = shortage(bytes - reserveBytes * 15 / 16);
    if (shortage != null) {
      throw shortage;
    }
  }

  /** Reads the free space. Returns the error for a batch that would use the reserve, or null. */
  @Nullable DefraException shortage(long batchBytes) {
    long usable = usableBytes.getAsLong();
    if (usable >= reserveBytes + batchBytes) {
      return null;
    }
    bytesUntilCheck.set(0);
    return new DefraException(
        ErrorCode.STORAGE_FULL, KeyValueStore.FULL_DISK, "Usable", usable, "Reserve", reserveBytes);
  }
}
