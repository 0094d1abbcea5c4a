package io.defradb.db.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.multiformats.Bytes;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogReaderTest {
  private static final List<Long> STORED = List.of(1L, 2L, 3L, 6L, 7L, 20L, 21L, 23L);

  /** Positions before each of which an entry without an image created a document. */
  private static final List<Long> COVERING = List.of(6L, 20L, 23L);

  /** The numbers of the records of each frame. The records 2 and 6 have two entries. */
  private static final List<List<Long>> FRAMES = List.of(List.of(2L, 3L), List.of(4L), List.of(6L));

  @Test
  void givenEntriesThatAreStoredTogether_thenTheLogIsReadAsIfTheyWereNot() {
    var batch = new WriteBatch();
    LogEntry entry = LogCodecPropertyTest.entry(new Random(1));
    for (List<Long> seqs : FRAMES) {
      var frame = new FrameWriter();
      seqs.forEach(seq ->
          frame.add(
              seq, seq % 4 == 2 ? List.of(entry, entry) : List.of(entry), 0, List.of(), false));
      long key = seqs.get(seqs.size() - 1);
      batch.put(LogKeys.ENTRIES, LogKeys.seq(key), frame.finish(key));
    }
    try (var store = new MemoryStore()) {
      store.write(batch, Durability.OS);
      try (Snapshot snapshot = store.snapshot()) {
        var log = new LogReader(snapshot);
        assertThat(log.oldestSeq()).isEqualTo(1);
        assertThat(log.newestSeq()).isEqualTo(6);
        for (long from = 0; from <= 7; from++) {
          assertThat(seqsAfter(log, from))
              .isEqualTo(LongStream.rangeClosed(from + 1, 6).boxed().toList());
          boolean isStored = from > 0 && from < 7;
          assertThat(log.entry(from).map(LogEntry::seq))
              .isEqualTo(isStored ? Optional.of(from) : Optional.empty());
          assertThat(log.record(from).isPresent()).isEqualTo(isStored);
        }
      }
    }
  }

  private static List<Long> seqsAfter(LogReader log, long from) {
    List<Long> seqs = new ArrayList<>();
    try (LogReader.Entries entries = log.after(from)) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        assertThat(log.entry(entry.seq())).contains(entry);
        seqs.add(entry.seq());
      }
    }
    return seqs;
  }

  @Test
  void imagesAreTheSameWalkedToOrLookedUp() {
    var batch = new WriteBatch();
    for (long seq : STORED) {
      var after = new TreeMap<>(Map.of("seq", Bytes.wrap(new byte[] {(byte) seq})));
      var image = new LogImage(after, null, COVERING.contains(seq));
      batch.put(LogKeys.IMAGES, LogKeys.seq(seq), LogCodec.encode(image));
    }
    try (var store = new MemoryStore()) {
      store.write(batch, Durability.OS);
      try (Snapshot snapshot = store.snapshot()) {
        var log = new LogReader(snapshot);
        for (int step = 1; step <= 6; step++) {
          try (LogReader.Images images = log.images()) {
            for (long seq = step; seq <= 25; seq += step) {
              Optional<LogImage> found = images.find(seq);
              assertThat(found).isEqualTo(log.image(seq));
              assertThat(found.isPresent())
                  .isEqualTo(STORED.contains(seq) || COVERING.contains(seq + 1));
            }
            assertThat(images.find(2)).isEqualTo(log.image(2)).isPresent();
          }
        }
      }
    }
  }
}
