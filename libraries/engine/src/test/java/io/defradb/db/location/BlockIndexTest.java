package io.defradb.db.location;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.dag.BlockCodec;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.FrameWriter;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.Origin;
import io.defradb.db.overlay.Overlay;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.testing.Seeds;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Compares the index with a model, under removals, failed writes, crashes and old snapshots. */
@Tag("slow")
class BlockIndexTest {
  private static final int TABLE_SIZE = 700;

  private final MemoryStore files = new MemoryStore();
  private final AtomicLong committed = new AtomicLong();
  private final NavigableMap<Long, List<EncodedBlock>> model = new TreeMap<>();
  private final List<Cid> gone = new ArrayList<>();
  private Random random = new Random(1);

  /** The number of writes after which the store fails once; negative = it does not fail. */
  private int writesLeft = -1;

  private final KeyValueStore store =
      new KeyValueStore() {
        @Override
        public Snapshot snapshot() {
          return files.snapshot();
        }

        @Override
        public void write(WriteBatch batch, Durability durability) {
          if (writesLeft-- == 0) {
            throw new DefraException(ErrorCode.STORAGE_FULL, KeyValueStore.FULL_DISK);
          }
          files.write(batch, durability);
        }

        @Override
        public long sizeBytes() {
          return files.sizeBytes();
        }

        @Override
        public void close() {}
      };

  private BlockIndex index = open();

  private BlockIndex open() {
    return BlockIndex.open(store, committed::get, Runnable::run, TABLE_SIZE);
  }

  private EncodedBlock block() {
    byte[] bytes = ByteBuffer.allocate(16).putInt(0).putLong(random.nextLong()).array();
    return new EncodedBlock(BlockCodec.cid(bytes), bytes, null);
  }

  /** Writes a record, in which a block of an earlier record can occur again. */
  private void append(boolean isIndexed) {
    long seq = committed.get() + 1;
    List<EncodedBlock> blocks =
        new ArrayList<>(Stream.generate(this::block).limit(1 + random.nextInt(40)).toList());
    if (!model.isEmpty() && random.nextInt(4) == 0) {
      blocks.add(model.ceilingEntry(1 + random.nextLong(model.lastKey())).getValue().get(0));
    }
    var frame = new FrameWriter();
    LogEntry entry =
        LogEntry.of(LogEntry.Kind.GAP, LogEntry.Op.UPDATE, null, "", Instant.EPOCH, Origin.LOCAL);
    frame.add(seq, List.of(entry), 0, blocks, false);
    if (isIndexed) {
      blocks.forEach(block -> index.add(block.cid(), seq));
    }
    store.write(
        new WriteBatch().put(LogKeys.ENTRIES, LogKeys.seq(seq), frame.finish(seq)), Durability.OS);
    model.put(seq, blocks);
    committed.set(seq);
  }

  private void removeSome() {
    long first = 1 + random.nextLong(committed.get() + 1);
    long last = Math.min(first + random.nextInt(20), committed.get() - 1);
    for (long seq = first; seq <= last; seq++) {
      files.write(new WriteBatch().delete(LogKeys.ENTRIES, LogKeys.seq(seq)), Durability.OS);
      Stream.ofNullable(model.remove(seq)).flatMap(List::stream).forEach(it -> gone.add(it.cid()));
    }
    index.prune(first, last, () -> {});
  }

  private Map<Cid, Long> newest() {
    Map<Cid, Long> seqs = new HashMap<>();
    gone.forEach(cid -> seqs.put(cid, 0L));
    model.forEach((seq, blocks) -> blocks.forEach(block -> seqs.put(block.cid(), seq)));
    return seqs;
  }

  private static void assertFinds(IndexSnapshot snapshot, Map<Cid, Long> expected) {
    try (var overlay = new Overlay(snapshot.store(), true, 0)) {
      var finder = new BlockFinder(snapshot, overlay);
      assertThat(
              expected.keySet().stream()
                  .sorted(Comparator.comparing(expected::get))
                  .filter(cid -> finder.seq(cid) != expected.get(cid)))
          .as("blocks that are not found in their newest records")
          .isEmpty();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(count = 3)
  void givenWritesRemovalsFailuresAndCrashes_thenEverySnapshotFindsExactlyItsBlocks(long seed) {
    random = new Random(seed);
    Map<IndexSnapshot, Map<Cid, Long>> views = new HashMap<>();
    for (int step = 0; step < 1_200; step++) {
      try {
        switch (random.nextInt(100)) {
          case 0, 1 -> removeSome();
          case 2 -> index.flush();
          case 3, 4 -> writesLeft = random.nextInt(4);
          case 5 -> index = open();
          case 6 -> views.put(index.snapshot(), step % 3 == 0 ? newest() : Map.of());
          default -> append(true);
        }
      } catch (DefraException failure) {
        assertThat(failure.code()).isEqualTo(ErrorCode.STORAGE_FULL);
      }
    }

    views.put(index.snapshot(), newest());
    views.forEach(BlockIndexTest::assertFinds);
  }

  @Test
  void givenRemovedRecords_whenPruned_thenTheRunsHaveOnlyTheRemainingBlocks() {
    IntStream.range(0, 2_000).forEach(any -> append(true));
    files.write(
        new WriteBatch().deleteRange(LogKeys.ENTRIES, LogKeys.seq(1), LogKeys.seq(1_900)),
        Durability.OS);
    model.headMap(1_900L).clear();

    index.prune(1, 1_899, () -> {});

    try (Snapshot snapshot = store.snapshot();
        Cursor pages = snapshot.cursor(ColumnFamilies.BLOCK_INDEX, KeyRange.ALL, false)) {
      int blocks = model.values().stream().mapToInt(List::size).sum();
      assertThat(IndexManifest.load(snapshot).runs().stream().mapToInt(run -> run.size).sum())
          .isEqualTo(blocks);
      long bytes = 0;
      while (pages.next()) {
        bytes += pages.value().length;
      }
      assertThat(bytes).isLessThan(7L * blocks);
    }
  }

  private static byte[] location(long seq) {
    return new ByteSink().varint(seq).varint(0).toBytes();
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(count = 3)
  void givenAFormerIndex_whenItsConversionIsInterrupted_thenAllBlocksAreFoundAtEveryStage(
      long seed) {
    random = new Random(seed);
    IntStream.range(0, 300).forEach(any -> append(false));
    var former = new WriteBatch();
    newest()
        .forEach(
            (cid, seq) -> former.put(ColumnFamilies.CID, cid.digest().toArray(), location(seq)));
    files.write(
        former.put(ColumnFamilies.CID, new byte[1], location(committed.get())), Durability.OS);
    int interruptions = -1;
    for (boolean isDone = false; !isDone; interruptions++) {
      writesLeft = -1;
      index = open();
      IntStream.range(0, 10).forEach(any -> append(true));
      assertFinds(index.snapshot(), newest());
      writesLeft = 1 + random.nextInt(6);
      try {
        while (!isDone) {
          isDone = index.convert(() -> {});
        }
      } catch (DefraException failure) {
        assertThat(failure.code()).isEqualTo(ErrorCode.STORAGE_FULL);
      }
    }
    files.write(FormerIndex.delete(new WriteBatch()), Durability.OS);

    assertThat(interruptions).isPositive();
    assertFinds(open().snapshot(), newest());
  }
}
