package io.defradb.db.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.storage.sealed.SealedStore;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A store is upgraded to the newest format step by step, and each step is completed once. */
class StoreFormatTest {
  private static final ColumnFamily STATE = ColumnFamilies.STATE;

  private final List<Integer> announced = new ArrayList<>();

  @Test
  void givenAStoreOfVersion1_whenUpgraded_thenEachStepRunsOnce() {
    try (KeyValueStore store = store(3)) {
      var format = new StoreFormat(List.of(append(1), append(2)));
      format.upgrade(store, announced::add);
      format.upgrade(store, announced::add);
      assertThat(values(store)).containsExactly("12", "12", "12");
      assertThat(announced).containsExactly(3, 3);

      new StoreFormat(List.of(append(1), append(2), append(3))).upgrade(store, announced::add);
      assertThat(values(store)).containsExactly("123", "123", "123");
    }
  }

  /** The process is killed after each number of writes in turn, including the last one. */
  @Test
  void givenACrashAfterAnyWrite_whenUpgradedAgain_thenTheStoreIsThatOfAnUndisturbedUpgrade() {
    for (int writes = 0; writes <= 8; writes++) {
      try (KeyValueStore store = store(3)) {
        var format = new StoreFormat(List.of(append(1), append(2)));
        var dying = new DyingStore(store, writes);
        if (writes < 8) {
          assertThatThrownBy(() -> format.upgrade(dying, announced::add)).hasMessage("killed");
        } else {
          format.upgrade(dying, announced::add);
        }
        format.upgrade(store, announced::add);
        assertThat(values(store)).as("%s writes", writes).containsExactly("12", "12", "12");
      }
    }
  }

  /** Its file FORMAT was lost. The version inside the store still protects it. */
  @Test
  void givenAStoreOfANewerVersion_whenUpgraded_thenItIsRefusedUnchanged() {
    try (KeyValueStore store = store(1)) {
      new StoreFormat(List.of(append(1))).upgrade(store, announced::add);
      announced.clear();
      assertThatThrownBy(() -> new StoreFormat(List.of()).upgrade(store, announced::add))
          .isInstanceOfSatisfying(
              DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NEWER_STORE));
      assertThat(announced).isEmpty();
      assertThat(values(store)).containsExactly("1");
    }
  }

  @Test
  void givenASealedStore_whenUpgraded_thenItsValuesAreChangedAndStaySealed() {
    byte[] key = new byte[32];
    var files = new MemoryStore();
    KeyValueStore store = SealedStore.open(files, Bytes.wrap(key), new SecureRandom());
    store.write(new WriteBatch().put(STATE, new byte[] {0}, new byte[0]), Durability.OS);
    new StoreFormat(List.of(append(1))).upgrade(store, announced::add);
    assertThat(values(store)).containsExactly("1");
    assertThat(values(files)).doesNotContain("1");
  }

  private static KeyValueStore store(int entries) {
    var store = new MemoryStore();
    for (byte i = 0; i < entries; i++) {
      store.write(new WriteBatch().put(STATE, new byte[] {i}, new byte[0]), Durability.OS);
    }
    return store;
  }

  /**
   * Returns a step that appends a digit to every value without it, with a separate write for each.
   */
  private static FormatStep append(int digit) {
    return store -> {
      try (Snapshot snapshot = store.snapshot();
          Cursor cursor = snapshot.cursor(STATE, KeyRange.ALL, false)) {
        while (cursor.next()) {
          String value = text(cursor.value());
          if (!value.endsWith(String.valueOf(digit))) {
            byte[] next = (value + digit).getBytes(StandardCharsets.US_ASCII);
            store.write(new WriteBatch().put(STATE, cursor.key(), next), Durability.OS);
          }
        }
      }
    };
  }

  private static List<String> values(KeyValueStore store) {
    var values = new ArrayList<String>();
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor = snapshot.cursor(STATE, KeyRange.ALL, false)) {
      while (cursor.next()) {
        values.add(text(cursor.value()));
      }
    }
    return values;
  }

  private static String text(byte[] value) {
    return new String(value, StandardCharsets.US_ASCII);
  }

  /** Fails all writes after a number of them. */
  static final class DyingStore implements KeyValueStore {
    private final KeyValueStore store;
    private int writesLeft;

    DyingStore(KeyValueStore store, int writesLeft) {
      this.store = store;
      this.writesLeft = writesLeft;
    }

    @Override
    public Snapshot snapshot() {
      return store.snapshot();
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      if (writesLeft-- == 0) {
        throw new IllegalStateException("killed");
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
