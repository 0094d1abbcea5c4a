package io.defradb.db.upgrade;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Checks the on-disk format version of the database's key-value store, and upgrades an older store
 * step by step. {@link FormatVersion} lists the versions.
 *
 * <pre>
 * system: 'f' -> version u32be; absent in version 1
 * </pre>
 *
 * @param steps the first one upgrades from version 1 to 2
 */
public record StoreFormat(List<FormatStep> steps) {
  public static final StoreFormat CURRENT =
      new StoreFormat(Stream.of(FormatVersion.values()).skip(1).map(FormatVersion::step).toList());

  private static final byte[] VERSION_KEY = {'f'};

  public StoreFormat {
    steps = List.copyOf(steps);
  }

  /** Returns the version that this program writes, which is also the newest that it can read. */
  public int version() {
    return steps.size() + 1;
  }

  /**
   * Runs the steps that {@code store} still needs.
   *
   * @param announce receives {@link #version()} before the first change, so that older programs can
   *     be prevented from opening a partly upgraded store
   * @throws DefraException NEWER_STORE: nothing was changed
   */
  public void upgrade(KeyValueStore store, IntConsumer announce) {
    int version = read(store);
    requireReadable(version);
    announce.accept(version());
    // A new store records its version at its next opening, which keeps a first start short.
    for (; version < version() && !isEmpty(store); version++) {
      steps.get(version - 1).run(store);
      byte[] next = ByteBuffer.allocate(Integer.BYTES).putInt(version + 1).array();
      store.writeBeforeOthers(new WriteBatch().put(ColumnFamilies.SYSTEM, VERSION_KEY, next));
    }
  }

  /**
   * Rejects a version that is newer than this program.
   *
   * @throws DefraException NEWER_STORE
   */
  public void requireReadable(int version) {
    if (version > version()) {
      throw new DefraException(
          ErrorCode.NEWER_STORE,
          "a newer version of DefraDB wrote this store, and this version cannot read it. Nothing"
              + " was changed. Install the newer version again",
          "StoreFormat",
          version,
          "NewestKnown",
          version());
    }
  }

  private static boolean isEmpty(KeyValueStore store) {
    try (Snapshot snapshot = store.snapshot()) {
      for (ColumnFamily column : ColumnFamilies.ALL) {
        try (Cursor entries = snapshot.cursor(column, KeyRange.ALL, false)) {
          if (entries.next()) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private static int read(KeyValueStore store) {
    try (Snapshot snapshot = store.snapshot()) {
      byte[] version = snapshot.get(ColumnFamilies.SYSTEM, VERSION_KEY);
      return version == null ? FormatVersion.FIRST.number() : ByteBuffer.wrap(version).getInt();
    }
  }
}
