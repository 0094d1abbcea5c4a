package io.defradb.storage.rocksdb;

import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.SortedChanges;
import io.defradb.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The child process of {@link RocksDbKillTest}: writes until it is killed, and prints what was
 * acknowledged.
 */
final class StoreUnderKill {
  static final ColumnFamily POINT = new ColumnFamily("point", 1, ColumnFamily.Access.POINT);
  static final ColumnFamily SCAN = new ColumnFamily("scan", 2, ColumnFamily.Access.SCAN);
  static final ColumnFamily LOADED = new ColumnFamily("loaded", 3, ColumnFamily.Access.SCAN);
  static final List<ColumnFamily> COLUMNS = List.of(POINT, SCAN, LOADED);
  static final int ENTRIES_OF_A_LOAD = 100;

  /** A number of entries that a child cannot load before it is killed. */
  private static final long LOADED_MAX = 1_000_000_000;

  private StoreUnderKill() {}

  /** Runs the writer. Arguments: directory, first number. */
  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    Path natives =
        directory.resolveSibling("natives"); // a temporary file would remain after the kill
    var settings = new RocksDbSettings(1 << 20, 1 << 18, 0, natives); // flushes often
    KeyValueStore store = RocksDbStore.open(directory, COLUMNS, settings);
    var next = new AtomicLong(Long.parseLong(arguments[1]));
    for (int i = 0; i < 2; i++) {
      new Thread(() -> write(store, next)).start();
    }
    for (long from = next.get() * LOADED_MAX; ; from += ENTRIES_OF_A_LOAD) {
      try (BulkWrite write = store.beginBulk()) {
        write.add(LOADED, new Numbers(from));
        write.commit();
      }
    }
  }

  private static void write(KeyValueStore store, AtomicLong next) {
    while (true) {
      long number = next.getAndIncrement();
      byte[] key = key(number);
      store.write(
          new WriteBatch().put(POINT, key, new byte[300]).put(SCAN, key, key), Durability.OS);
      System.out.println(number);
    }
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  /** The numbers of one load, in order. */
  private static final class Numbers implements SortedChanges {
    private final long end;
    private long at;

    Numbers(long from) {
      this.at = from - 1;
      this.end = from + ENTRIES_OF_A_LOAD;
    }

    @Override
    public boolean next() {
      return ++at < end;
    }

    @Override
    public byte[] key() {
      return StoreUnderKill.key(at);
    }

    @Override
    public byte[] value() {
      return key();
    }

    @Override
    public void close() {}
  }
}
