package io.defradb.replication.protocol.compact;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.dag.SignatureBlock;
import io.defradb.db.log.BlockEncoder;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.SymbolWriter;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

class PackedBlocksTest {
  private static final int BYTES_MAX = 1 << 20;

  private final Random random = new Random(1);
  private final List<Cid> cids = new ArrayList<>(List.of(Cid.of(Cid.RAW, new byte[0])));

  private Bytes bytes(int max) {
    byte[] bytes = new byte[random.nextInt(max)];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private String text() {
    return List.of("", "Vänern", "x".repeat(300), "v" + random.nextInt(5_000))
        .get(random.nextInt(4));
  }

  private Cid link() {
    return cids.get(Math.max(0, cids.size() - 1 - random.nextInt(40)));
  }

  /** Returns a block of any kind, also with unusual DocIDs and links, or arbitrary bytes. */
  private Bytes block() {
    String uuid = new UUID(random.nextInt(3), -1).toString();
    var docId =
        new DocId(
            List.of("bae-" + uuid, "bae-" + uuid, "bae-1-1-1-1-1", "x").get(random.nextInt(4)));
    Delta delta =
        List.of(
                new Delta.Lww(docId, text(), random.nextLong(), text(), bytes(30)),
                new Delta.Counter(docId, text(), 1, random.nextLong(), text(), bytes(9)),
                new Delta.Composite(docId, 2, text(), random.nextInt(256)),
                new Delta.Collection(3, text()))
            .get(random.nextInt(4));
    var commit =
        new Block(
            delta,
            List.of(link()),
            List.of(new DagLink(text(), link())),
            random.nextBoolean() ? link() : null,
            random.nextBoolean() ? link() : null);
    byte[] block =
        switch (random.nextInt(8)) {
          case 0 -> bytes(50).toArray();
          case 1 -> new SignatureBlock(text(), bytes(300), bytes(72)).encode();
          default -> BlockCodec.encode(commit);
        };
    cids.add(BlockCodec.cid(block));
    return Bytes.wrap(block);
  }

  private List<Bytes> blocks(int count) {
    List<Bytes> blocks = new ArrayList<>();
    while (blocks.size() < count) {
      blocks.add(block());
    }
    return blocks.stream().distinct().toList();
  }

  private static Packet pack(List<Bytes> blocks) {
    var packer = new BlockPacker();
    packer.group(blocks, List.of());
    return packer.finish();
  }

  private static List<Bytes> unpack(Packet packet, int bytesMax) {
    var group = BlockUnpacker.unpack(packet, bytesMax, BlockUnpacker::group);
    group
        .decoded()
        .forEach((cid, commit) ->
            assertThat(commit).isEqualTo(BlockCodec.decode(group.blocks().get(cid).toArray())));
    return List.copyOf(group.blocks().values());
  }

  @Test
  void givenAnyBlocks_whenManyPacketsCrossAStream_thenAllAreRebuiltByteForByte() {
    var sent = new SymbolTable();
    var received = new SymbolTable();
    for (int i = 0; i < 100; i++) {
      List<Bytes> blocks = blocks(1 + random.nextInt(60));
      var out = new ByteSink();
      pack(blocks).write(out, sent);

      Packet packet = Packet.read(new ByteSource(out.toBytes()), received);

      assertThat(unpack(packet, BYTES_MAX)).containsExactlyInAnyOrderElementsOf(blocks);
    }
  }

  @Test
  void givenPartsThatTheCodecWouldRejectOrRename_whenUnpacked_thenOnlyTheOthersCountAsDecoded() {
    var docId = new DocId("bae-" + new UUID(1, 2));
    Bytes sealed = Bytes.utf8(SealedBlocks.MARK.toUtf8() + "x");
    List<Block> commits =
        Stream.<Delta>of(
                new Delta.Lww(docId, "name", 1, "v", bytes(30)),
                new Delta.Lww(docId, "name#" + link(), 1, "v", sealed),
                new Delta.Composite(docId, 1, "v", 256))
            .map(delta -> new Block(delta, List.of(), List.of(), null, null))
            .toList();
    var out = new ByteSink().varint(commits.size());
    var symbols = new SymbolWriter();
    var encoder = new BlockEncoder(out, symbols);
    var checksum = new CRC32();
    for (Block commit : commits) {
      byte[] bytes = BlockCodec.encode(commit);
      encoder.add(new EncodedBlock(BlockCodec.cid(bytes), bytes, commit));
      checksum.update(BlockCodec.cid(bytes).digest().toArray());
    }
    var packet = new Packet(symbols.symbols(), 0, Bytes.wrap(out.toBytes()), checksum.getValue());

    var group = BlockUnpacker.unpack(packet, BYTES_MAX, BlockUnpacker::group);

    assertThat(group.blocks()).hasSize(3);
    assertThat(group.decoded().values()).containsExactly(commits.get(0));
  }

  @Test
  void givenADamagedBody_whenItIsUnpacked_thenItIsRejectedOrGivesTheSameBlocks() {
    for (int i = 0; i < 1_000; i++) {
      List<Bytes> blocks = blocks(3);
      Packet packet = pack(blocks);
      byte[] body = packet.body().toArray();
      body[random.nextInt(body.length)] ^= (byte) (1 + random.nextInt(255));
      var damaged =
          new Packet(packet.symbols(), packet.plainLength(), Bytes.wrap(body), packet.checksum());
      try {
        assertThat(unpack(damaged, BYTES_MAX)).containsExactlyInAnyOrderElementsOf(blocks);
      } catch (DefraException rejected) {
        assertThat(rejected.code()).isEqualTo(ErrorCode.PEER_FAULT);
      }
    }
  }

  @Test
  void givenAPacketThatExpandsBeyondTheLimit_whenItIsUnpacked_thenItIsRejected() {
    Packet compressed = pack(List.of(Bytes.wrap(new byte[2 * BYTES_MAX])));
    List<Bytes> repeated = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      var delta = new Delta.Collection(i, "v".repeat(200));
      repeated.add(
          Bytes.wrap(BlockCodec.encode(new Block(delta, List.of(), List.of(), null, null))));
    }

    assertThatThrownBy(() -> unpack(compressed, BYTES_MAX)).hasMessageContaining("too large");
    assertThatThrownBy(() -> unpack(pack(repeated), 10_000)).hasMessageContaining("too large");
  }
}
