package io.defradb.db.location;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.keys.BlockLocation;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.CommitPack;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.Origin;
import io.defradb.multiformats.Cid;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.rocksdb.RocksDbSettings;
import io.defradb.storage.rocksdb.RocksDbStore;
import io.defradb.testing.Seeds;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Uses a real store, with tables of {@value #TABLE_SIZE_MAX} locations. */
class BlockLocationIndexTest {
  private static final int TABLE_SIZE_MAX = 40;
  private static final int BLOCKS_MAX = 7;

  @TempDir Path directory;

  private final Map<Cid, BlockLocation> model = new HashMap<>();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private final List<View> views = new ArrayList<>();
  private Random random = new Random(1);
  private long lastSeq;

  /** A snapshot with its newest log entry. */
  private record View(Snapshot snapshot, long lastSeq) {}

  private KeyValueStore openStore() {
    return RocksDbStore.open(directory, ColumnFamilies.ALL, RocksDbSettings.DEFAULT);
  }

  private BlockLocationIndex open(KeyValueStore store) {
    background.clear(); // a killed process completes nothing
    return BlockLocationIndex.open(store, background::add, TABLE_SIZE_MAX);
  }

  private void work() {
    while (!background.isEmpty()) {
      background.remove().run();
    }
  }

  private void flush(BlockLocationIndex locations, KeyValueStore store) {
    work();
    CompletableFuture<Void> settled = locations.flush();
    work();
    assertThat(settled).isCompleted();
    try (Snapshot column = store.snapshot()) {
      check(new View(column, lastSeq));
    }
  }

  /**
   * Writes like the database: reserves memory, adds locations, writes the entry, and reverts after
   * a failure.
   */
  private void write(BlockLocationIndex locations, KeyValueStore store) {
    work(); // never later, or the writer would wait for it
    boolean isStored = random.nextInt(5) > 0;
    long seq = lastSeq + 1;
    List<Cid> cids = new ArrayList<>();
    List<byte[]> blocks = new ArrayList<>();
    for (int i = random.nextInt(BLOCKS_MAX + 1); i > 0; i--) {
      byte[] block = new byte[8 + random.nextInt(40)];
      random.nextBytes(block);
      cids.add(Cid.of(Cid.DAG_CBOR, block));
      blocks.add(block);
    }
    locations.ensureCapacity(blocks.size());
    for (int i = 0; i < cids.size(); i++) {
      locations.add(cids.get(i), new BlockLocation(seq, i));
      if (isStored) {
        model.put(cids.get(i), new BlockLocation(seq, i));
      }
    }
    if (isStored) {
      var batch = new WriteBatch();
      batch.put(
          LogKeys.ENTRIES, LogKeys.seq(seq), CommitPack.encode(List.of(entry()), 0, cids, blocks));
      if (random.nextInt(3) == 0) { // opened while the entry is being written
        views.add(new View(locations.snapshot(lastSeq), lastSeq));
      }
      store.write(batch, Durability.OS);
      if (random.nextInt(3) == 0) { // opened before the writer has recorded the write
        views.add(new View(locations.snapshot(lastSeq), seq));
      }
      lastSeq = seq;
    }
    locations.removeAbove(lastSeq);
  }

  private static LogEntry entry() {
    return new LogEntry(
        0,
        0,
        1,
        LogEntry.Kind.DOCUMENT,
        LogEntry.Op.CREATE,
        null,
        null,
        "version",
        List.of(),
        1,
        List.of(),
        Instant.EPOCH,
        Origin.LOCAL,
        null,
        false,
        false,
        List.of());
  }

  private void check(View view) {
    model.forEach(
        (cid, location) -> {
          byte[] found = view.snapshot().get(ColumnFamilies.CID, BlockLocation.key(cid));
          BlockLocation expected = location.seq() <= view.lastSeq() ? location : null;
          assertThat(found == null ? null : BlockLocation.decode(found)).isEqualTo(expected);
        });
  }

  private void closeViews() {
    views.forEach(
        view -> {
          check(view);
          view.snapshot().close();
        });
    views.clear();
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(count = 8)
  void givenWritesFailuresAndKills_thenASnapshotHasTheBlocksOfItsEntriesAndNoOthers(long seed) {
    random = new Random(seed);
    try (KeyValueStore store = openStore()) {
      BlockLocationIndex locations = open(store);
      for (int i = 0; i < 120; i++) {
        write(locations, store);
        if (random.nextInt(20) == 0) {
          flush(locations, store);
        }
        if (random.nextInt(20) == 0) {
          closeViews();
        }
        if (random.nextInt(40) == 0) {
          closeViews();
          locations = open(store);
        }
      }
      views.add(new View(locations.snapshot(lastSeq), lastSeq));
      closeViews();
    }
  }

  @Test
  void givenAClosedDatabase_thenItsColumnHasAllPlacesAndTheNextOpeningReadsNoLog() {
    try (KeyValueStore store = openStore()) {
      try (BlockLocationIndex locations =
          BlockLocationIndex.open(store, Runnable::run, TABLE_SIZE_MAX)) {
        for (int i = 0; i < 30; i++) {
          write(locations, store);
        }
        closeViews();
      }
      try (Snapshot snapshot = store.snapshot()) {
        check(new View(snapshot, lastSeq));
      }
      store.write(
          new WriteBatch().deleteRange(LogKeys.ENTRIES, LogKeys.seq(0), LogKeys.seq(lastSeq)),
          Durability.OS);
      try (Snapshot snapshot = open(store).snapshot(lastSeq)) {
        check(new View(snapshot, lastSeq));
      }
    }
  }
}
