package io.defradb.db.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

class CommitPackPropertyTest {

  /** Returns blocks that contain CIDs of earlier blocks, unknown CIDs, and partial CIDs. */
  private static List<byte[]> blocks(Random random) {
    List<byte[]> blocks = new ArrayList<>();
    for (int count = random.nextInt(12); count > 0; count--) {
      var block = new ByteSink();
      for (int part = random.nextInt(5); part > 0; part--) {
        byte[] noise = new byte[random.nextInt(40)];
        random.nextBytes(noise);
        byte[] named =
            blocks.isEmpty() || random.nextInt(4) == 0
                ? noise
                : blocks.get(random.nextInt(blocks.size()));
        byte[] cid = Cid.of(Cid.DAG_CBOR, named).toBytes();
        block.raw(noise).raw(cid, 0, random.nextInt(5) == 0 ? random.nextInt(36) : 36);
      }
      blocks.add(block.toBytes());
    }
    return blocks;
  }

  private static List<Cid> cids(List<byte[]> blocks) {
    return blocks.stream().map(block -> Cid.of(Cid.DAG_CBOR, block)).toList();
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(count = 3)
  void entryAndBlocksComeBackAsTheyWere(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 300; i++) {
      LogEntry entry = LogCodecPropertyTest.entry(random);
      List<byte[]> blocks = blocks(random);
      byte[] stored = CommitPack.encode(List.of(entry), 0, cids(blocks), blocks);

      CommitPack pack = CommitPack.decode(stored);

      assertThat(CommitPack.entries(entry.seq(), stored)).containsExactly(entry);
      assertThat(pack.size()).isEqualTo(blocks.size());
      for (int place = 0; place < blocks.size(); place++) {
        assertThat(pack.block(place)).isEqualTo(blocks.get(place));
        assertThat(pack.holds(place, cids(blocks).get(place))).isTrue();
      }
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(first = 9, count = 2)
  void twoEntriesComeBackAsTheyWereAndEachBlockSaysWhichItCameWith(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 300; i++) {
      LogEntry first = LogCodecPropertyTest.entry(random);
      LogEntry second = at(first.seq() + 1, LogCodecPropertyTest.entry(random));
      List<byte[]> blocks = blocks(random);
      int blocksOfFirst = random.nextInt(blocks.size() + 1);
      byte[] stored =
          CommitPack.encode(List.of(first, second), blocksOfFirst, cids(blocks), blocks);

      CommitPack pack = CommitPack.decode(stored);

      assertThat(CommitPack.entries(second.seq(), stored)).containsExactly(first, second);
      assertThat(pack.entryCount()).isEqualTo(2);
      assertThat(pack.size()).isEqualTo(blocks.size());
      for (int place = 0; place < blocks.size(); place++) {
        assertThat(pack.block(place)).isEqualTo(blocks.get(place));
        assertThat(CommitPack.entryOf(second.seq(), place, stored))
            .isEqualTo(place < blocksOfFirst ? first : second);
      }
    }
  }

  /** Returns the same entry with another sequence number. */
  private static LogEntry at(long seq, LogEntry entry) {
    return LogCodec.decode(seq, new ByteSource(LogCodec.encode(entry)));
  }

  @Test
  void givenBlocksThatNameEachOther_whenPacked_thenTheirDigestsTakeNoRoom() {
    var random = new Random(5);
    LogEntry entry = LogCodecPropertyTest.entry(random);
    List<byte[]> blocks = new ArrayList<>(List.of(new byte[] {7}));
    for (int i = 0; i < 10; i++) {
      byte[] named = Cid.of(Cid.DAG_CBOR, blocks.get(i)).toBytes();
      blocks.add(named);
    }

    int packed = CommitPack.encode(List.of(entry), 0, cids(blocks), blocks).length;

    int alone = CommitPack.encode(List.of(entry), 0, List.of(), List.of()).length;
    assertThat(packed - alone).isLessThan(5 * Cid.DIGEST_BYTES);
  }

  @Test
  void givenAnotherCid_whenAskedForItsPlace_thenItIsNotHeld() {
    var random = new Random(6);
    byte[] block = {1, 2, 3};
    List<byte[]> blocks = List.of(block);
    CommitPack pack =
        CommitPack.decode(
            CommitPack.encode(
                List.of(LogCodecPropertyTest.entry(random)), 0, cids(blocks), blocks));

    assertThat(pack.holds(0, Cid.of(Cid.DAG_CBOR, new byte[] {4}))).isFalse();
    assertThat(pack.holds(1, cids(blocks).get(0))).isFalse();
  }

  @Test
  void givenBlocksAboveTheBound_whenPacked_thenTheyAreRefused() {
    LogEntry entry = LogCodecPropertyTest.entry(new Random(7));
    List<byte[]> blocks = Collections.nCopies(64, new byte[1 << 20]);
    List<Cid> cids = Collections.nCopies(64, Cid.of(Cid.DAG_CBOR, blocks.get(0)));

    assertThatThrownBy(() -> CommitPack.encode(List.of(entry), 0, cids, blocks))
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
  }

  /** Earlier versions had no limit for the size of a commit. */
  @Test
  void givenAnOlderPackAboveTheBound_whenRead_thenItComesBack() {
    LogEntry entry = LogCodecPropertyTest.entry(new Random(8));
    byte[] block = new byte[65 << 20];
    var plain = new ByteSink().prefixed(LogCodec.encode(entry));
    plain.varint(block.length).prefixed(block);
    var stored = new ByteSink().octet(1).varint(plain.length());
    byte[] pack = stored.compressed(plain, new Lz4Writer()).toBytes();

    assertThat(CommitPack.entries(entry.seq(), pack)).containsExactly(entry);
    assertThat(CommitPack.decode(pack).block(0)).hasSize(block.length);
  }

  @Test
  void whatIsCutOffOrDamagedIsCorruptOrReadButNothingElse() {
    var random = new Random(4);
    for (int i = 0; i < 20; i++) {
      List<byte[]> blocks = blocks(random);
      byte[] stored =
          CommitPack.encode(List.of(LogCodecPropertyTest.entry(random)), 0, cids(blocks), blocks);
      for (int length = 0; length < stored.length; length++) {
        byte[] cut = Arrays.copyOf(stored, length);
        assertThatThrownBy(() -> CommitPack.decode(cut))
            .isInstanceOfSatisfying(
                DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT));
        byte[] damaged = stored.clone();
        damaged[length] ^= (byte) (1 << random.nextInt(8));
        try {
          CommitPack.decode(damaged);
        } catch (DefraException e) {
          assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT);
        }
      }
    }
  }
}
