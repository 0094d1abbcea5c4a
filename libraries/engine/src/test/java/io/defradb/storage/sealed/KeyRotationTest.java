package io.defradb.storage.sealed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.overlay.MapChanges;
import io.defradb.db.overlay.Overlay;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rotation of a store's key, with kills and concurrent writes. */
class KeyRotationTest {
  private static final ColumnFamily DATA = new ColumnFamily("data", 1, ColumnFamily.Access.SCAN);
  private static final Bytes FIRST = Bytes.hex("00112233445566778899aabbccddeeff");
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int VALUES = 1_200;

  private Bytes keyring = FIRST;
  private int stepsLeft;

  private SealedStore open(KeyValueStore files) {
    return (SealedStore) SealedStore.open(files, keyring, RANDOM);
  }

  private static byte[] bytes(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static void fill(KeyValueStore store, int version) {
    for (int i = 0; i < VALUES; i++) {
      store.write(new WriteBatch().put(DATA, bytes(i), bytes(i + version)), Durability.OS);
    }
  }

  private static void assertFilled(KeyValueStore store, int version) {
    try (Snapshot snapshot = store.snapshot()) {
      for (int i = 0; i < VALUES; i++) {
        assertThat(snapshot.get(DATA, bytes(i))).isEqualTo(bytes(i + version));
      }
    }
  }

  private static void finish(KeyRotation rotation) {
    while (rotation.status().isOldKeyNeeded()) {
      rotation.run();
    }
  }

  private void step() {
    if (stepsLeft-- <= 0) {
      throw new CancellationException("killed");
    }
  }

  /**
   * Returns a store that stops at a write. Each write is atomic, so a kill can only come between
   * two.
   */
  private KeyValueStore dying(KeyValueStore files) {
    return (KeyValueStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {KeyValueStore.class},
            (proxy, method, arguments) -> {
              if (method.getName().matches("write.*|flush|scrub")) {
                step();
              }
              try {
                return method.invoke(files, arguments);
              } catch (InvocationTargetException failure) {
                throw failure.getCause();
              }
            });
  }

  @Test
  void givenAKillBeforeAnyWrite_whenOpenedWithTheKeyringsKey_thenNothingIsLostAndTheRotationEnds() {
    boolean isKilled = true;
    int steps = 0;
    for (; isKilled; steps++) {
      var files = new MemoryStore();
      keyring = FIRST;
      SealedStore first = open(files);
      fill(first, 0);
      stepsLeft = steps;
      try {
        var rotation = new KeyRotation(open(dying(files)), List.of(DATA));
        rotation.begin(
            key -> {
              step();
              keyring = key;
            },
            RANDOM);
        finish(rotation);
        isKilled = false;
      } catch (CancellationException killed) {
        isKilled = true;
      }

      SealedStore restarted = open(files);
      assertFilled(restarted, 0);
      finish(new KeyRotation(restarted, List.of(DATA)));
      assertFilled(open(files), 0);
      assertThat(open(files).indexKey()).isEqualTo(first.indexKey());
      if (!keyring.equals(FIRST)) {
        assertThatThrownBy(() -> SealedStore.open(files, FIRST, RANDOM))
            .hasMessage("Encryption key mismatch");
      }
    }
    assertThat(steps).isGreaterThan(10);
  }

  @Test
  void givenConcurrentWrites_whenRotatedRepeatedly_thenNoWriteIsUndone() {
    var files = new MemoryStore();
    SealedStore store = open(files);
    var rotation = new KeyRotation(store, List.of(DATA));
    fill(store, 0);
    for (int round = 1; round <= 10; round++) {
      int version = round;
      rotation.begin(key -> keyring = key, RANDOM);
      CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> fill(store, version));
      finish(rotation);
      writer.join();
      assertFilled(store, version);
    }
    assertFilled(open(files), 10);
  }

  @Test
  void
      givenABulkWriteWithTheOldKey_whenRotated_thenTheKeyIsNeededUntilItsValuesAreEncryptedAgain() {
    var files = new MemoryStore();
    SealedStore store = open(files);
    var rotation = new KeyRotation(store, List.of(DATA));
    var changes = new TreeMap<byte[], Overlay.Change>(Arrays::compareUnsigned);
    IntStream.range(0, VALUES).forEach(i -> changes.put(bytes(i), new Overlay.Change(bytes(i))));
    try (BulkWrite write = store.beginBulk()) {
      write.add(DATA, new MapChanges(changes));
      rotation.begin(key -> keyring = key, RANDOM);
      rotation.run();
      assertThat(rotation.status().isOldKeyNeeded()).isTrue();
      write.commit();
    }
    finish(rotation);
    assertFilled(open(files), 0);
  }
}
