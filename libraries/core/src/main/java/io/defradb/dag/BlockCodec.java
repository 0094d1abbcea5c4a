package io.defradb.dag;

import io.defradb.crdt.Delta;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the commit blocks of the Merkle DAG as canonical DAG-CBOR. Map keys are
 * sorted by length, then bytewise: {@code delta heads links signature encryption}, and in a delta
 * {@code data docID nonce priority fieldName schemaVersionID}. Any other encoding is rejected,
 * because its CID would be that of another block.
 */
public final class BlockCodec {
  private static final byte MAP_OF_ONE = (byte) 0xa1;

  /** Maximum size of a key in a block and the link after it. */
  private static final int LINK_BYTES = 64;

  /** The frequent keys. They are recognized without a new string, whose hash would be computed. */
  private static final String[] KEYS =
      "link name delta lww data docID priority fieldName schemaVersionID composite status links heads signature"
          .split(" ", -1);

  private BlockCodec() {}

  public static byte[] encode(Block block) {
    return BlockWriter.encode(SealedBlocks.toEncoded(block));
  }

  /**
   * Adds the signature link to an encoded block. The keys of a block have a fixed order, so nothing
   * else has to be encoded again.
   *
   * @param unsigned the output of {@link #encode} for {@code block}, which has no signature
   */
  public static byte[] withSignature(Block block, byte[] unsigned, Cid signature) {
    var end = new CborWriter(LINK_BYTES);
    if (block.encryption() != null && !SealedBlocks.isSealed(block)) {
      end.raw(BlockWriter.ENCRYPTION).link(block.encryption());
    }
    int before = unsigned.length - end.length();
    var out = new CborWriter(unsigned.length + LINK_BYTES).raw(unsigned, 0, before);
    out.raw(BlockWriter.SIGNATURE).link(signature).raw(unsigned, before, end.length());
    byte[] bytes = out.toBytes();
    bytes[0]++; // entry count of a map with less than 24 keys
    return bytes;
  }

  /** Parses a block. Throws {@code INVALID_CBOR} for anything but its canonical encoding. */
  public static Block decode(byte[] bytes) {
    Block block = read(bytes);
    if (!Arrays.equals(encode(block), bytes)) {
      throw notCanonical();
    }
    return block;
  }

  /**
   * Parses bytes that {@link #decode} has accepted before. This takes half the time, because it
   * does not check that the encoding is canonical. Throws {@code INVALID_CBOR} for an invalid
   * block.
   */
  public static Block read(byte[] bytes) {
    var in = new CborReader(bytes, 0, bytes.length);
    Fields fields = new Fields(in);
    Delta delta = null;
    List<Cid> heads = List.of();
    List<DagLink> links = List.of();
    Cid encryption = null;
    Cid signature = null;
    while (fields.hasNext()) {
      String key = fields.next();
      switch (key) {
        case "delta" -> delta = readDelta(in);
        case "heads" -> heads = readHeads(in);
        case "links" -> links = readLinks(in);
        case "encryption" -> encryption = in.link();
        case "signature" -> signature = in.link();
        default -> throw unknown(key);
      }
    }
    Block block = new Block(required(delta, "delta"), heads, links, encryption, signature);
    if (!in.isAtEnd()) {
      throw notCanonical();
    }
    return SealedBlocks.fromEncoded(block);
  }

  /**
   * Returns whether {@link #decode} is certain to return an equal block for the encoding of a block
   * with well-formed strings. It rejects a large status, and renames a sealed field.
   */
  public static boolean survivesEncoding(Block block) {
    return block.delta() instanceof Delta.Composite composite
        ? isStatus(composite.status())
        : !(block.delta() instanceof Delta.Lww lww && SealedBlocks.isMarked(lww));
  }

  private static DefraException notCanonical() {
    return new DefraException(ErrorCode.INVALID_CBOR, "invalid block: not in canonical form");
  }

  /** Parses a block after checking its CID; throws {@code BLOCK_CID_MISMATCH}. */
  public static Block decode(Cid cid, byte[] bytes) {
    if (!cid(bytes).equals(cid)) {
      throw new DefraException(
          ErrorCode.BLOCK_CID_MISMATCH, "the block does not match its CID", "CID", cid);
    }
    return decode(bytes);
  }

  /**
   * Returns whether a valid block is a commit. Commits start with their delta, signature blocks
   * with their value, and encryption blocks with their key.
   */
  public static boolean isCommit(byte[] block) {
    return block.length > 2 && block[1] == 0x65 && block[2] == 'd';
  }

  /** Returns the signature of a valid commit. A block with only a delta is not parsed. */
  public static @Nullable Cid signature(byte[] commit) {
    return commit[0] == MAP_OF_ONE ? null : read(commit).signature();
  }

  /** Returns the CID of an encoded block. */
  public static Cid cid(byte[] bytes) {
    return Cid.of(Cid.DAG_CBOR, bytes);
  }

  private static Delta readDelta(CborReader in) {
    Fields union = new Fields(in);
    if (union.left != 1) {
      throw new DefraException(ErrorCode.INVALID_CBOR, "invalid block: a delta must have one type");
    }
    String type = union.next();
    boolean isKnown = List.of("lww", "counter", "composite", "collection").contains(type);
    if (!isKnown) {
      throw unknown(type);
    }
    Fields fields = new Fields(in);
    Bytes data = null;
    String docId = null;
    String fieldName = null;
    String schemaVersionId = null;
    Long priority = null;
    Long nonce = null;
    Long status = null;
    while (fields.hasNext()) {
      String key = fields.next();
      switch (key) {
        case "data" -> data = in.bytes();
        case "docID" -> docId = in.bytes().toUtf8();
        case "fieldName" -> fieldName = in.text();
        case "schemaVersionID" -> schemaVersionId = in.text();
        case "priority" -> priority = in.unsigned();
        case "nonce" -> nonce = in.integer();
        case "status" -> status = in.unsigned();
        default -> throw unknown(key);
      }
    }
    String version = required(schemaVersionId, "schemaVersionID");
    long height = required(priority, "priority");
    return switch (type) {
      case "lww" ->
          new Delta.Lww(
              new DocId(required(docId, "docID")),
              required(fieldName, "fieldName"),
              height,
              version,
              required(data, "data"));
      case "counter" ->
          new Delta.Counter(
              new DocId(required(docId, "docID")),
              required(fieldName, "fieldName"),
              height,
              required(nonce, "nonce"),
              version,
              required(data, "data"));
      case "composite" ->
          new Delta.Composite(
              new DocId(required(docId, "docID")),
              height,
              version,
              statusOf(required(status, "status")));
      default -> new Delta.Collection(height, version);
    };
  }

  /**
   * Rejects more than eight bits. The Go node stores only eight, so it would encode another block.
   */
  private static long statusOf(long status) {
    if (!isStatus(status)) {
      throw new DefraException(ErrorCode.INVALID_CBOR, "invalid block: status exceeds eight bits");
    }
    return status;
  }

  private static boolean isStatus(long status) {
    return status >= 0 && status <= 0xff;
  }

  private static List<Cid> readHeads(CborReader in) {
    int count = in.arrayHeader();
    List<Cid> heads = new ArrayList<>(Math.min(count, 64));
    for (int i = 0; i < count; i++) {
      heads.add(in.link());
    }
    return heads;
  }

  private static List<DagLink> readLinks(CborReader in) {
    int count = in.arrayHeader();
    List<DagLink> links = new ArrayList<>(Math.min(count, 64));
    for (int i = 0; i < count; i++) {
      Fields fields = new Fields(in);
      String name = null;
      Cid cid = null;
      while (fields.hasNext()) {
        String key = fields.next();
        switch (key) {
          case "name" -> name = in.text();
          case "link" -> cid = in.link();
          default -> throw unknown(key);
        }
      }
      links.add(new DagLink(required(name, "name"), required(cid, "link")));
    }
    return links;
  }

  static <T> T required(@Nullable T value, String field) {
    if (value == null) {
      throw new DefraException(
          ErrorCode.INVALID_CBOR,
          "invalid block: missing required field",
          Map.of("Field", field),
          null);
    }
    return value;
  }

  static DefraException unknown(String key) {
    return new DefraException(ErrorCode.INVALID_CBOR, "invalid block: unknown key", "Key", key);
  }

  /** Iterates over the keys of a map. */
  static final class Fields {
    private final CborReader in;
    private int left;

    Fields(CborReader in) {
      this.in = in;
      this.left = in.mapHeader();
    }

    boolean hasNext() {
      return left > 0;
    }

    String next() {
      left--;
      return in.text(KEYS);
    }
  }
}
