package io.defradb.db.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.storage.rocksdb.RocksDbSettings;
import io.defradb.storage.rocksdb.RocksDbStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OverlayTest {
  private static final byte[] LOW = {1};
  private static final byte[] HIGH = {2};

  @TempDir Path folder;

  @Test
  void givenACursorThatFailsToOpen_whenTheTransactionEnds_thenTheStoreCanClose() {
    var store = RocksDbStore.open(folder, ColumnFamilies.ALL, RocksDbSettings.DEFAULT);
    try (var overlay = new Overlay(store.snapshot(), false, 1 << 20)) {
      overlay.put(ColumnFamilies.STATE, LOW, LOW);
      assertThatThrownBy(() -> overlay.cursor(ColumnFamilies.STATE, new KeyRange(HIGH, LOW)))
          .isInstanceOf(IllegalArgumentException.class);
    }
    store.close(); // fails while a reader is open
  }

  @Test
  void givenRangesThatAreExpectedToBeEmpty_thenStoredAndOwnEntriesAreReadAndTracked() {
    var store = new MemoryStore();
    store.write(new WriteBatch().put(ColumnFamilies.STATE, HIGH, HIGH), Durability.SYNC);
    try (var overlay = new Overlay(store.snapshot(), false, 1 << 20)) {
      overlay.expectEmpty(ColumnFamilies.STATE, new KeyRange(LOW, HIGH));
      overlay.expectEmpty(ColumnFamilies.STATE, KeyRange.ALL);
      overlay.expectEmpty(ColumnFamilies.INDEX, KeyRange.ALL);

      assertThat(overlay.get(ColumnFamilies.STATE, HIGH)).isEqualTo(HIGH);
      assertThat(overlay.get(ColumnFamilies.STATE, LOW)).isNull();
      assertThat(overlay.reads().toArray())
          .contains(Overlay.fingerprint(ColumnFamilies.STATE, LOW));
      overlay.put(ColumnFamilies.STATE, LOW, LOW);
      assertThat(overlay.get(ColumnFamilies.STATE, LOW)).isEqualTo(LOW);
    }
  }

  @Test
  void givenARepeatedRead_whenTheTransactionDeletesTheKey_thenItIsAbsent() {
    var store = new MemoryStore();
    store.write(new WriteBatch().put(ColumnFamilies.STATE, HIGH, HIGH), Durability.SYNC);
    try (var overlay = new Overlay(store.snapshot(), false, 1 << 20)) {
      assertThat(overlay.getRepeatedly(ColumnFamilies.STATE, HIGH)).isEqualTo(HIGH);
      overlay.put(ColumnFamilies.STATE, LOW, LOW);
      assertThat(overlay.getRepeatedly(ColumnFamilies.STATE, HIGH)).isEqualTo(HIGH);

      overlay.delete(ColumnFamilies.STATE, HIGH);
      assertThat(overlay.getRepeatedly(ColumnFamilies.STATE, HIGH)).isNull();
    }
  }

  /** A change inside another one may fail alone. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenChangesThatFail_whenSomeHaveLeftMemory_thenOnlyTheOthersAreUndone(boolean isSpilled) {
    var store = RocksDbStore.open(folder, ColumnFamilies.ALL, RocksDbSettings.DEFAULT);
    List<String> undone = new ArrayList<>();
    try (var overlay = new Overlay(store.snapshot(), false, 1 << 20)) {
      overlay.put(ColumnFamilies.STATE, LOW, LOW);
      long bytes = overlay.bytes();
      assertThatThrownBy(() ->
              overlay.atomically(() -> {
                overlay.put(ColumnFamilies.STATE, LOW, HIGH);
                overlay.onUndo(() -> undone.add("outer"));
                if (isSpilled) {
                  overlay.spill(store, more -> {});
                }
                overlay.atomically(() -> {
                  overlay.put(ColumnFamilies.STATE, HIGH, HIGH);
                  overlay.onUndo(() -> undone.add("inner"));
                  throw new IllegalStateException("full");
                });
              }))
          .hasMessage("full");

      assertThat(overlay.get(ColumnFamilies.STATE, HIGH)).isNull();
      assertThat(overlay.get(ColumnFamilies.STATE, LOW)).isEqualTo(isSpilled ? HIGH : LOW);
      assertThat(undone).isEqualTo(isSpilled ? List.of("inner") : List.of("inner", "outer"));
      assertThat(overlay.bytes()).isEqualTo(isSpilled ? 0 : bytes);
    }
    store.close();
  }

  @Test
  void givenAFullDisk_whenAChangeFailsWhileItLeavesMemory_thenReadsAndTheCommitHaveTheSame() {
    var memory = new MemoryStore();
    var scratch = new FullOnce(new MemoryStore());
    memory.write(new WriteBatch().put(ColumnFamilies.STATE, LOW, LOW), Durability.OS);
    try (var overlay = new Overlay(memory.snapshot(), false, 1 << 20)) {
      assertThatThrownBy(() ->
              overlay.atomically(() -> {
                overlay.delete(ColumnFamilies.STATE, LOW);
                overlay.spill(scratch, more -> {});
              }))
          .hasMessage("disk full");
      byte[] seen = overlay.get(ColumnFamilies.STATE, LOW);

      overlay.spill(scratch, more -> {});

      assertThat(overlay.get(ColumnFamilies.STATE, LOW)).isEqualTo(seen);
    }
  }

  /** A store that opens itself as scratch store and fails the first write. */
  private static final class FullOnce implements KeyValueStore {
    private final KeyValueStore store;
    private boolean isFull = true;

    FullOnce(KeyValueStore store) {
      this.store = store;
    }

    @Override
    public KeyValueStore openScratch() {
      return this;
    }

    @Override
    public Snapshot snapshot() {
      return store.snapshot();
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      if (isFull) {
        isFull = false;
        throw new DefraException(ErrorCode.STORAGE_FULL, "disk full");
      }
      store.write(batch, durability);
    }

    @Override
    public long sizeBytes() {
      return store.sizeBytes();
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
