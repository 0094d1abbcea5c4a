package io.defradb.db.log;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.SignatureBlock;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the blocks that a {@link BlockEncoder} has written, byte for byte. Throws CORRUPT. Not
 * thread-safe.
 */
public final class BlockDecoder {
  /** The size that a block or a link counts as at least, for the objects that represent it. */
  private static final int PART_BYTES = 48;

  private static final BlockKind[] KINDS = BlockKind.values();

  /** Stands for the CID of a block that was not rebuilt. */
  private static final Cid UNKNOWN = new Cid(Cid.DAG_CBOR, Bytes.wrap(new byte[Cid.DIGEST_BYTES]));

  private final ByteSource in;
  private final SymbolReader symbols;
  private final List<Cid> group = new ArrayList<>();
  private final BitSet linked = new BitSet();
  private long bytesLeft;
  private @Nullable DocId document;

  /** Creates a decoder that throws TOO_LARGE if the rebuilt blocks exceed {@code bytesMax}. */
  public BlockDecoder(ByteSource in, SymbolReader symbols, long bytesMax) {
    this.in = in;
    this.symbols = symbols;
    this.bytesLeft = bytesMax;
  }

  /** See {@link BlockEncoder#beginGroup}. */
  public void beginGroup() {
    group.clear();
    linked.clear();
  }

  /** See {@link BlockEncoder#assume}. */
  void assume(@Nullable DocId known) {
    document = known;
  }

  /** Rebuilds the next block of the group. */
  public EncodedBlock next() {
    int tag = in.octet();
    BlockKind kind = kind(tag);
    Block commit = null;
    byte[] bytes;
    if (kind == BlockKind.RAW) {
      bytes = in.prefixed().unsafeArray();
    } else if (kind == BlockKind.SIGNATURE) {
      bytes = signature().encode();
    } else {
      commit = commit(kind, tag);
      bytes = BlockCodec.encode(commit);
    }
    require(Math.max(bytes.length, PART_BYTES));
    bytesLeft -= Math.max(bytes.length, PART_BYTES);
    Cid cid = BlockCodec.cid(bytes);
    group.add(cid);
    return new EncodedBlock(cid, bytes, commit);
  }

  /**
   * Reads the next block without rebuilding it, so later links to it have a wrong CID. Returns
   * {@code null} for a signature.
   */
  @Nullable Block nextOutline() {
    int tag = in.octet();
    BlockKind kind = kind(tag);
    Block commit = null;
    if (kind == BlockKind.RAW) {
      byte[] bytes = in.prefixed().unsafeArray();
      commit = BlockCodec.isCommit(bytes) ? BlockCodec.read(bytes) : null;
    } else if (kind == BlockKind.SIGNATURE) {
      signature();
    } else {
      commit = commit(kind, tag);
    }
    group.add(UNKNOWN);
    return commit;
  }

  /** Returns the blocks of the group that are below no other block of the group. */
  public List<Cid> roots() {
    List<Cid> roots = new ArrayList<>();
    for (int i = linked.nextClearBit(0); i < group.size(); i = linked.nextClearBit(i + 1)) {
      roots.add(group.get(i));
    }
    return roots;
  }

  private static BlockKind kind(int tag) {
    if ((tag & BlockKind.MASK) >= KINDS.length) {
      throw ByteSource.corrupt(null);
    }
    return KINDS[tag & BlockKind.MASK];
  }

  private void require(long bytes) {
    if (bytes > bytesLeft) {
      throw new DefraException(ErrorCode.TOO_LARGE, "packed blocks are too large");
    }
  }

  private SignatureBlock signature() {
    return new SignatureBlock(symbols.text(in), symbols.bytes(in), in.prefixed());
  }

  private Block commit(BlockKind kind, int tag) {
    if ((tag & BlockKind.NEW_DOCUMENT) != 0) {
      document = Uuids.docId(fixed(Uuids.BYTES), 0);
    }
    Delta delta = delta(kind, in.varint(), symbols.text(in));
    long bytes = 0; // checked before the block is built, because a link can repeat a long name
    List<Cid> heads = new ArrayList<>();
    for (int i = in.count(); i > 0; i--) {
      heads.add(link(true));
      bytes += Cid.DIGEST_BYTES;
      require(bytes);
    }
    List<DagLink> links = new ArrayList<>();
    for (int i = in.count(); i > 0; i--) {
      String name = symbols.text(in);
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
    DocId docId = document;
    if (docId == null) {
      throw ByteSource.corrupt(null);
    }
    return switch (kind) {
      case REGISTER -> new Delta.Lww(docId, symbols.text(in), height, version, in.prefixed());
      case COUNTER ->
          new Delta.Counter(docId, symbols.text(in), height, in.varint(), version, in.prefixed());
      default -> new Delta.Composite(docId, height, version, in.varint());
    };
  }

  private Cid link(boolean isBelow) {
    int distance = in.small();
    if (distance == 0) {
      return new Cid(Cid.DAG_CBOR, Bytes.wrap(fixed(Cid.DIGEST_BYTES)));
    }
    if (distance > group.size()) {
      throw ByteSource.corrupt(null);
    }
    if (isBelow) {
      linked.set(group.size() - distance);
    }
    return group.get(group.size() - distance);
  }

  private byte[] fixed(int length) {
    if (in.count() != length) {
      throw ByteSource.corrupt(null);
    }
    return in.raw(length);
  }
}
