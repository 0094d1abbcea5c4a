package io.defradb.node;

import io.defradb.engine.StoreLocation;
import io.defradb.logging.Loggers;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.util.HexFormat;
import org.slf4j.Logger;

/**
 * Dumps a node's key-value store to the application log for debugging: every entry, or the size of
 * each column family. It writes line by line, whatever the size of the store.
 */
public final class StoreDump {
  private static final Logger LOG = Loggers.get("db");

  private final Snapshot snapshot;

  StoreDump(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  /**
   * Logs every entry of a stopped node's store: column family, key and value, decrypted and in hex.
   * Changes nothing. Returns false if there is no store.
   *
   * @throws io.defradb.error.DefraException STORAGE_LOCKED while a node runs;
   *     ENCRYPTION_KEY_MISMATCH, or the error of a keyring that cannot be opened
   */
  public static boolean logAll(NodeConfig config) {
    return StoreOpener.withStopped(
        config,
        store -> {
          try (Snapshot snapshot = store.snapshot()) {
            new StoreDump(snapshot).logEntries();
          }
        });
  }

  private void logEntries() {
    HexFormat hex = HexFormat.of();
    for (ColumnFamily columnFamily : StoreLocation.COLUMNS) {
      try (Cursor cursor = snapshot.cursor(columnFamily, KeyRange.ALL, false)) {
        while (cursor.next()) {
          LOG.info(
              "/{}/{}={}",
              columnFamily.name(),
              hex.formatHex(cursor.key()),
              hex.formatHex(cursor.value()));
        }
      }
    }
  }

  /** Logs the number and size of the entries in each column family. */
  void logSizes() {
    for (ColumnFamily columnFamily : StoreLocation.COLUMNS) {
      long entries = 0;
      long bytes = 0;
      try (Cursor cursor = snapshot.cursor(columnFamily, KeyRange.ALL, false)) {
        while (cursor.next()) {
          entries++;
          bytes += cursor.key().length + (long) cursor.value().length;
        }
      }
      LOG.atInfo()
          .addKeyValue("Column", columnFamily.name())
          .addKeyValue("Entries", entries)
          .addKeyValue("Bytes", bytes)
          .log("Dump");
    }
  }
}
