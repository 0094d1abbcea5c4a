package io.defradb.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.SortedChanges;
import io.defradb.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data left by a process that ends in the middle of a large write. */
@Tag("slow")
class LargeWriteTest {
  private static final ColumnFamily ONE = new ColumnFamily("one", 1, ColumnFamily.Access.SCAN);
  private static final ColumnFamily OTHER = new ColumnFamily("other", 2, ColumnFamily.Access.POINT);
  private static final int ENTRIES = 1000;

  @TempDir Path folder;

  private RocksDbStore open() {
    return RocksDbStore.open(folder, List.of(ONE, OTHER), RocksDbSettings.DEFAULT);
  }

  private static long count(RocksDbStore store, ColumnFamily columnFamily) {
    long count = 0;
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor = snapshot.cursor(columnFamily, KeyRange.ALL, false)) {
      while (cursor.next()) {
        count++;
      }
    }
    return count;
  }

  private static void writeBoth(RocksDbStore store, int count) {
    try (BulkWrite write = store.beginBulk()) {
      write.add(ONE, new Numbers(count));
      write.add(OTHER, new Numbers(count));
      write.commit();
    }
  }

  /** Writes the files of a large write beside an open store, like a bulk write. */
  private LargeWrite write(RocksDbStore store) throws Exception {
    var space = new SpaceGuard(() -> Long.MAX_VALUE, 0);
    LargeWrite write = LargeWrite.begin(store, folder, space);
    write.add(ONE, new Numbers(ENTRIES));
    write.add(OTHER, new Numbers(ENTRIES));
    return write;
  }

  @Test
  void givenAWriteThatWasNotDecided_whenOpenedAgain_thenNothingOfItIsThere() throws Exception {
    RocksDbStore store = open();
    write(store);
    store.close();

    store = open();

    assertThat(count(store, ONE)).isZero();
    assertThat(count(store, OTHER)).isZero();
    store.close();
    assertThat(folder.resolve("large")).doesNotExist();
  }

  @Test
  void givenADecidedWriteOfWhichOneColumnIsAdded_whenOpenedAgain_thenAllOfItIsThere()
      throws Exception {
    RocksDbStore store = open();
    LargeWrite write = write(store);
    write.decide();
    write.applyFirst(1);
    store.close();

    store = open();

    assertThat(count(store, ONE)).isEqualTo(ENTRIES);
    assertThat(count(store, OTHER)).isEqualTo(ENTRIES);
    store.close();
    assertThat(folder.resolve("large")).doesNotExist();
  }

  @Test
  void givenAStoreThatIsRefused_whenAnotherWriteBegins_thenTheDecidedOneIsStillEnded()
      throws Exception {
    RocksDbStore store = open();
    LargeWrite write = write(store);
    write.decide();
    write.applyFirst(1);
    store.markUnusable();
    assertThatThrownBy(store::beginBulk).isInstanceOf(DefraException.class);
    store.close();

    store = open();

    assertThat(count(store, OTHER)).isEqualTo(ENTRIES);
    store.close();
  }

  /** RocksDB creates a second name for the file and removes the first one afterwards. */
  @Test
  void givenAnAddedFileThatKeptItsFirstName_whenOpenedAgain_thenAllOfItIsThereOnce()
      throws Exception {
    RocksDbStore store = open();
    LargeWrite write = write(store);
    write.decide();
    Path file = folder.resolve("large").resolve("one.0");
    Path kept = Files.createLink(folder.resolve("kept"), file);
    write.applyFirst(1);
    Files.move(kept, file);
    store.close();

    store = open();

    assertThat(count(store, ONE)).isEqualTo(ENTRIES);
    assertThat(count(store, OTHER)).isEqualTo(ENTRIES);
    store.close();
    store = open();
    assertThat(count(store, ONE)).isEqualTo(ENTRIES);
    store.close();
  }

  @Test
  void givenReaders_whenColumnsAreAdded_thenASnapshotShowsAllOrNone() throws Exception {
    RocksDbStore store = open();
    var isDone = new AtomicBoolean();
    var differences = new AtomicInteger();
    var reader =
        new Thread(() -> {
          while (!isDone.get()) {
            try (Snapshot snapshot = store.snapshot()) {
              byte[] key = Numbers.key(0);
              byte[] one = snapshot.get(ONE, key);
              byte[] other = snapshot.get(OTHER, key);
              if ((one == null) != (other == null)
                  || one != null && !ByteBuffer.wrap(one).equals(ByteBuffer.wrap(other))) {
                differences.incrementAndGet();
              }
            }
          }
        });
    reader.start();
    for (int round = 1; round <= 20; round++) {
      writeBoth(store, round);
    }
    isDone.set(true);
    reader.join();
    assertThat(differences).hasValue(0);
    store.close();
  }

  @Test
  void givenEarlierWritesInMemory_whenALargeWriteFollows_thenItsValuesCount() {
    RocksDbStore store = open();
    store.write(new WriteBatch().put(ONE, Numbers.key(1), new byte[3]), Durability.OS);
    writeBoth(store, ENTRIES);
    try (Snapshot snapshot = store.snapshot()) {
      assertThat(snapshot.get(ONE, Numbers.key(1))).hasSize(Long.BYTES);
    }
    store.close();
  }

  /** Entries with the numbers from 0 on as keys, and their count as value. */
  static final class Numbers implements SortedChanges {
    private final int count;
    private int at = -1;

    Numbers(int count) {
      this.count = count;
    }

    static byte[] key(long number) {
      return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    @Override
    public boolean next() {
      return ++at < count;
    }

    @Override
    public byte[] key() {
      return key(at);
    }

    @Override
    public byte[] value() {
      return key(count);
    }

    @Override
    public void close() {}
  }
}
