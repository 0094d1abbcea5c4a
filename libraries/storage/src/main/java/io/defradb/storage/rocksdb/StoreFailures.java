package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;

/**
 * Remembers the errors that reads and writes of a store have met, for its health check. Damage is
 * remembered until the store is closed, and other errors for a short time. Thread-safe.
 */
final class StoreFailures {
  private static final Logger LOG = Loggers.get("db");
  private static final Duration REMEMBERED = Duration.ofSeconds(15);

  private @Nullable DefraException damage;
  private @Nullable DefraException latest;
  private long latestNanos;
  private boolean isLogged = true;

  /** Returns an instance for a caller that reports the errors itself. */
  static StoreFailures unlogged() {
    var failures = new StoreFailures();
    failures.isLogged = false;
    return failures;
  }

  /** Remembers an error, and returns its translation. */
  synchronized DefraException note(RocksDBException cause) {
    DefraException failure = RocksDbErrors.translate(cause);
    if (failure.code() == ErrorCode.CORRUPT) {
      if (damage == null) {
        damage = failure;
        log("The store is damaged, run `defradb repair` or restore it from a backup", failure);
      }
    } else {
      if (recent() == null) {
        log("The store failed", failure);
      }
      latest = failure;
      latestNanos = System.nanoTime();
    }
    return failure;
  }

  private void log(String event, DefraException failure) {
    if (isLogged) {
      LOG.atError().addKeyValue("Error", failure.getMessage()).log(event);
    }
  }

  /** Returns the first damage that was found, or null. */
  synchronized @Nullable DefraException damage() {
    return damage;
  }

  /** Returns the latest error that was not damage, or null if it is old. */
  synchronized @Nullable DefraException recent() {
    return System.nanoTime() - latestNanos < REMEMBERED.toNanos() ? latest : null;
  }

  /** Forgets the errors that were not damage, because the store works again. */
  synchronized void forgetRecent() {
    latest = null;
  }
}
