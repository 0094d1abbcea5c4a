package io.defradb.replication.protocol.compact;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.SignatureBlock;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Rebuilds the blocks that a {@link BlockPacker} has packed, byte for byte. Not thread-safe. */
public final class BlockUnpacker {
  /** The size that a block or a link counts as at least, for the objects that represent it. */
  private static final int PART_BYTES = 48;

  private static final BlockKind[] KINDS = BlockKind.values();

  private final ByteSource in;
  private final List<Bytes> symbols;
  private final List<String> texts;
  private final CRC32 checksum = new CRC32();
  private final List<Cid> group = new ArrayList<>();
  private final BitSet linked = new BitSet();
  private long bytesLeft;
  private @Nullable DocId document;

  private BlockUnpacker(Packet packet, int bytesMax) {
    bytesLeft = bytesMax;
    require(packet.plainLength());
    byte[] body = packet.body().unsafeArray();
    int length = packet.plainLength();
    in = new ByteSource(length == 0 ? body : Compression.inflate(body, length));
    symbols = packet.symbols();
    texts = symbols.stream().map(Bytes::toUtf8).toList();
  }

  /**
   * Reads a whole packet with {@code reader}, and returns its result if the blocks are those that
   * were packed.
   *
   * @param bytesMax limits the decompressed body, and again the rebuilt blocks
   * @throws DefraException PEER_FAULT
   */
  public static <T> T unpack(Packet packet, int bytesMax, Function<BlockUnpacker, T> reader) {
    try {
      var unpacker = new BlockUnpacker(packet, bytesMax);
      T result = reader.apply(unpacker);
      if (!unpacker.isAtEnd() || unpacker.checksum.getValue() != packet.checksum()) {
        throw new DefraException(ErrorCode.PEER_FAULT, "packed blocks do not match their checksum");
      }
      return result;
    } catch (RuntimeException malformed) {
      throw malformed instanceof DefraException known && known.code() == ErrorCode.PEER_FAULT
          ? known
          : new DefraException(ErrorCode.PEER_FAULT, "malformed packed blocks");
    }
  }

  public boolean isAtEnd() {
    return in.isAtEnd();
  }

  /** Reads what {@link BlockPacker#text} has written. */
  public String text() {
    int number = in.small();
    return number == 0 ? in.text() : texts.get(number - 1);
  }

  /** Reads what {@link BlockPacker#group} has written. */
  public BlockGroup group() {
    group.clear();
    linked.clear();
    Map<Cid, Bytes> blocks = new LinkedHashMap<>();
    for (int i = in.count(); i > 0; i--) {
      byte[] block = block();
      require(Math.max(block.length, PART_BYTES));
      bytesLeft -= Math.max(block.length, PART_BYTES);
      Cid cid = BlockCodec.cid(block);
      checksum.update(cid.digest().unsafeArray());
      group.add(cid);
      blocks.put(cid, Bytes.wrap(block));
    }
    List<Cid> roots = new ArrayList<>();
    for (int i = linked.nextClearBit(0); i < group.size(); i = linked.nextClearBit(i + 1)) {
      roots.add(group.get(i));
    }
    return new BlockGroup(blocks, roots);
  }

  private void require(long bytes) {
    if (bytes > bytesLeft) {
      throw new DefraException(ErrorCode.PEER_FAULT, "packed blocks are too large");
    }
  }

  private byte[] block() {
    int tag = in.octet();
    BlockKind kind = KINDS[tag & BlockKind.MASK];
    return switch (kind) {
      case RAW -> in.prefixed().unsafeArray();
      case SIGNATURE -> new SignatureBlock(text(), symbol(), in.prefixed()).encode();
      default -> BlockCodec.encode(commit(kind, tag));
    };
  }

  private Bytes symbol() {
    int number = in.small();
    return number == 0 ? in.prefixed() : symbols.get(number - 1);
  }

  private Block commit(BlockKind kind, int tag) {
    if ((tag & BlockKind.NEW_DOCUMENT) != 0) {
      ByteBuffer bits = ByteBuffer.wrap(in.prefixed().unsafeArray());
      document = new DocId(BlockKind.DOC_ID_PREFIX + new UUID(bits.getLong(), bits.getLong()));
    }
    Delta delta = delta(kind, in.varint(), text());
    long bytes = 0; // checked before the block is built, because a link can repeat a long name
    List<Cid> heads = new ArrayList<>();
    for (int i = in.count(); i > 0; i--) {
      heads.add(link(true));
      bytes += Cid.DIGEST_BYTES;
      require(bytes);
    }
    List<DagLink> links = new ArrayList<>();
    for (int i = in.count(); i > 0; i--) {
      String name = text();
      links.add(new DagLink(name, link(true)));
      bytes += PART_BYTES + name.length();
      require(bytes);
    }
    Cid encryption = (tag & BlockKind.ENCRYPTED) == 0 ? null : link(false);
    Cid signature = (tag & BlockKind.SIGNED) == 0 ? null : link(true);
    return new Block(delta, heads, links, encryption, signature);
  }

  private Delta delta(BlockKind kind, long height, String version) {
    if (kind == BlockKind.COLLECTION) {
      return new Delta.Collection(height, version);
    }
    DocId docId = Objects.requireNonNull(document);
    return switch (kind) {
      case REGISTER -> new Delta.Lww(docId, text(), height, version, in.prefixed());
      case COUNTER -> new Delta.Counter(docId, text(), height, in.varint(), version, in.prefixed());
      default -> new Delta.Composite(docId, height, version, in.varint());
    };
  }

  private Cid link(boolean isBelow) {
    int distance = in.small();
    if (distance == 0) {
      return new Cid(Cid.DAG_CBOR, in.prefixed());
    }
    if (isBelow) {
      linked.set(group.size() - distance);
    }
    return group.get(group.size() - distance);
  }

  /**
   * The rebuilt blocks of one group.
   *
   * @param blocks by their computed CIDs; each follows the blocks that it links to
   * @param roots the blocks that are below no other block of the group
   */
  public record BlockGroup(Map<Cid, Bytes> blocks, List<Cid> roots) {}
}
