package io.defradb.db.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.dag.SignatureBlock;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.testing.Seeds;
import io.defradb.testing.Vectors;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

@Tag("slow")
class FramePropertyTest {
  private Random random = new Random(1);
  private final List<Cid> cids = new ArrayList<>(List.of(Cid.of(Cid.RAW, new byte[0])));

  private record Written(List<LogEntry> entries, int blocksOfFirst, List<EncodedBlock> blocks) {
    long seq() {
      return entries.get(entries.size() - 1).seq();
    }
  }

  private <E> E any(List<E> values) {
    return values.get(random.nextInt(values.size()));
  }

  private Bytes bytes(int max) {
    byte[] bytes = new byte[random.nextInt(max)];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private String text() {
    return any(List.of("", "Vänern", "x".repeat(300), "v" + random.nextInt(5_000)));
  }

  private Cid link() {
    return cids.get(Math.max(0, cids.size() - 1 - random.nextInt(12)));
  }

  private DocId docId() {
    String uuid = new UUID(random.nextInt(3), -1).toString();
    return new DocId(any(List.of("bae-" + uuid, "bae-" + uuid, "bae-1-1-1-1-1", "x")));
  }

  /** Returns a block of any kind, also with unusual DocIDs and links, or arbitrary bytes. */
  private EncodedBlock block() {
    Delta delta =
        any(
            List.of(
                new Delta.Lww(docId(), text(), random.nextLong(), text(), bytes(300)),
                new Delta.Lww(
                    docId(), "secret", 1, text(), Bytes.utf8(SealedBlocks.MARK.toUtf8() + "x")),
                new Delta.Counter(docId(), text(), 1, random.nextLong(), text(), bytes(9)),
                new Delta.Composite(docId(), 2, text(), random.nextInt(256)),
                new Delta.Collection(3, text())));
    var commit =
        new Block(
            delta,
            Stream.generate(this::link).limit(random.nextInt(3)).toList(),
            Stream.generate(() -> new DagLink(text(), link())).limit(random.nextInt(3)).toList(),
            random.nextBoolean() ? link() : null,
            random.nextBoolean() ? link() : null);
    int form = random.nextInt(8);
    byte[] block =
        switch (form) {
          case 0 -> bytes(50).toArray();
          case 1 -> new SignatureBlock(text(), bytes(300), bytes(72)).encode();
          default -> BlockCodec.encode(commit);
        };
    cids.add(BlockCodec.cid(block));
    return new EncodedBlock(BlockCodec.cid(block), block, form > 4 ? commit : null);
  }

  private LogEntry entry(long seq, DocId docId, List<EncodedBlock> blocks, List<Cid> heads) {
    LogEntry parts = LogCodecPropertyTest.entry(random);
    return new LogEntry(
        seq,
        parts.txnIndex(),
        parts.txnSize(),
        parts.kind(),
        parts.op(),
        blocks.isEmpty() ? parts.cid() : any(blocks).cid(),
        docId,
        parts.schemaVersionId(),
        parts.fields(),
        parts.height(),
        random.nextBoolean() ? heads : parts.heads(),
        parts.time(),
        parts.origin(),
        parts.signer(),
        parts.isDeleted(),
        parts.isWaitingForKey(),
        parts.conflicts(),
        random.nextBoolean() ? null : text());
  }

  private List<EncodedBlock> blocks(int least) {
    return Stream.generate(this::block).limit(least + random.nextInt(4)).toList();
  }

  private List<Written> records(int count) {
    List<Written> records = new ArrayList<>();
    for (long seq = 1 + random.nextInt(1000);
        records.size() < count;
        seq += 2 + random.nextInt(3)) {
      DocId docId = random.nextInt(4) == 0 ? null : docId();
      boolean isPair = random.nextBoolean();
      List<EncodedBlock> ofFirst = blocks(isPair ? 1 : 0);
      LogEntry first = entry(seq, docId, ofFirst, List.of());
      List<EncodedBlock> more = isPair ? blocks(1) : List.of();
      records.add(
          new Written(
              isPair
                  ? List.of(first, entry(seq + 1, docId, more, List.of(first.cid())))
                  : List.of(first),
              ofFirst.size(),
              Stream.concat(ofFirst.stream(), more.stream()).toList()));
    }
    return records;
  }

  private static long key(List<Written> records) {
    return records.get(records.size() - 1).seq();
  }

  private static byte[] encode(List<Written> records) {
    var writer = new FrameWriter();
    records.forEach(it -> writer.add(it.seq(), it.entries, it.blocksOfFirst, it.blocks, false));
    return writer.finish(key(records));
  }

  private static void assertHas(Frame frame, List<Written> records) {
    assertThat(frame.records()).hasSameSizeAs(records);
    for (Written written : records) {
      LogRecord read = frame.find(written.entries.get(0).seq());
      assertThat(read).isSameAs(frame.find(written.seq()));
      assertThat(read.entries()).isEqualTo(written.entries);
      assertThat(read.blocksOfFirst()).isEqualTo(written.blocksOfFirst);
      assertThat(read.blocks())
          .map(block -> Bytes.wrap(block.bytes()))
          .isEqualTo(written.blocks.stream().map(block -> Bytes.wrap(block.bytes())).toList());
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(count = 3)
  void givenAnyRecords_whenFramedAndSomeAreRemoved_thenTheOthersAreRebuiltByteForByte(long seed) {
    random = new Random(seed);
    for (int i = 0; i < 60; i++) {
      List<Written> records = records(1 + random.nextInt(30));
      Frame frame = Frame.decode(key(records), encode(records));
      assertHas(frame, records);

      List<Written> kept = records.stream().skip(1).filter(any -> random.nextBoolean()).toList();
      Predicate<LogRecord> isRemoved =
          it -> kept.stream().noneMatch(other -> other.seq() == it.seq());
      byte[] rest =
          random.nextBoolean() ? frame.without(isRemoved) : frame.withoutTraceOf(isRemoved);

      assertThat(rest == null).isEqualTo(kept.isEmpty());
      if (rest != null) {
        assertHas(Frame.decode(frame.key(), rest), kept);
        assertThat(Frame.decode(frame.key(), rest).find(records.get(0).seq())).isNull();
      }
    }
  }

  @Test
  void givenTheBlocksOfTheGoNode_whenFramed_thenTheyAreRebuiltByteForByte() {
    List<List<JsonNode>> groups = new ArrayList<>();
    Vectors.cases("blocks").forEach(it -> groups.add(it.get("blocks").valueStream().toList()));
    Vectors.cases("block_decoding").forEach(it -> groups.add(List.of(it)));
    assertThat(groups).hasSizeGreaterThan(20);

    for (List<JsonNode> group : groups) {
      List<EncodedBlock> blocks =
          group.stream()
              .map(block -> Bytes.hex(block.get("raw").asText()).toArray())
              .map(raw -> new EncodedBlock(BlockCodec.cid(raw), raw, null))
              .toList();
      List<Written> records =
          List.of(new Written(List.of(entry(1, null, blocks, List.of())), blocks.size(), blocks));

      assertHas(Frame.decode(1, encode(records)), records);
    }
  }

  @Test
  void givenARecordThatIsRemovedWithoutATrace_thenItsFrameLacksItsPeer() {
    var writer = new FrameWriter();
    List<String> peers = List.of("erased-peer", "kept-peer");
    for (int i = 0; i < peers.size(); i++) {
      var origin = new Origin.Remote(peers.get(i));
      LogEntry entry =
          LogEntry.of(LogEntry.Kind.GAP, LogEntry.Op.DELETE, null, "", Instant.EPOCH, origin);
      writer.add(i + 1, List.of(entry.inTransaction(0, 1)), 0, List.of(), false);
    }

    byte[] rest = Frame.decode(2, writer.finish(2)).withoutTraceOf(it -> it.seq() == 1);

    assertThat(new String(rest, StandardCharsets.ISO_8859_1))
        .contains("kept-peer")
        .doesNotContain("erased-peer");
  }

  @Test
  void givenBlocksAboveTheBound_whenFramed_thenTheyAreRejected() {
    byte[] bytes = new byte[1 << 20];
    List<EncodedBlock> blocks =
        Collections.nCopies(65, new EncodedBlock(BlockCodec.cid(bytes), bytes, null));
    List<LogEntry> entries = List.of(entry(1, null, blocks, List.of()));

    assertThatThrownBy(() -> new FrameWriter().add(1, entries, 0, blocks, false))
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
  }

  @Test
  void givenACutOrDamagedFrame_thenReadingItSucceedsOrReportsDamage() {
    for (int i = 0; i < 10; i++) {
      List<Written> records = records(1 + random.nextInt(3));
      byte[] stored = encode(records);
      for (int length = 0; length < stored.length; length++) {
        byte[] damaged = stored.clone();
        damaged[length] ^= (byte) (1 << random.nextInt(8));
        for (byte[] value : List.of(Arrays.copyOf(stored, length), damaged)) {
          try {
            Frame.decode(key(records), value).records().forEach(LogRecord::blocks);
          } catch (DefraException e) {
            assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT);
          }
        }
      }
    }
  }
}
