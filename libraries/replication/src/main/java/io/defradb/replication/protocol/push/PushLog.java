package io.defradb.replication.protocol.push;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.log.EncodedBlock;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The replication message that carries one commit to a peer, by gRPC call or by gossip. It is
 * encoded as a CBOR map with {@code DocID, CID, CollectionID, Creator, Block}, in this order, and
 * {@code Blocks} between Java nodes.
 *
 * @param docId {@code null} for a commit of a collection's own chain
 * @param cid CID of {@code block}; the hash is verified
 * @param collectionId ID of the collection's first version; the Go node may send that of a later
 *     one
 * @param creator the node that sent the commit last
 * @param block the encoded commit
 * @param below some of the blocks below the commit, in any order and unverified, to save the
 *     receiver a round trip
 * @param stored {@code block} and {@code below} as the store has returned them, so that a batch
 *     need not hash and parse them again; empty = unknown
 */
public record PushLog(
    @Nullable DocId docId,
    Cid cid,
    String collectionId,
    PeerId creator,
    Bytes block,
    List<Bytes> below,
    Map<Cid, EncodedBlock> stored) {
  private static final long SHORT_MAX = 128;

  public PushLog {
    below = List.copyOf(below);
    if (!Cid.of(cid.codec(), block.unsafeArray()).equals(cid)) {
      throw new DefraException(
          ErrorCode.PEER_FAULT, "the block does not match its CID", "CID", cid);
    }
  }

  /** Creates a message with blocks whose CIDs are unknown. */
  public PushLog(
      @Nullable DocId docId,
      Cid cid,
      String collectionId,
      PeerId creator,
      Bytes block,
      List<Bytes> below) {
    this(docId, cid, collectionId, creator, block, below, Map.of());
  }

  /** Creates a message without further blocks. */
  public PushLog(@Nullable DocId docId, Cid cid, String collectionId, PeerId creator, Bytes block) {
    this(docId, cid, collectionId, creator, block, List.of());
  }

  /** Reads the message for a commit, without further blocks; empty if it is not stored. */
  public static Optional<PushLog> read(
      Function<Cid, @Nullable Bytes> blocks,
      @Nullable DocId docId,
      Cid cid,
      String collectionId,
      PeerId self) {
    return Optional.ofNullable(blocks.apply(cid))
        .map(block -> new PushLog(docId, cid, collectionId, self, block));
  }

  /** Returns this message with only the first blocks of {@code below} that fit a size. */
  PushLog withBelow(int bytesMax) {
    int count = 0;
    for (int bytes = 0;
        count < below.size() && bytes + below.get(count).length() <= bytesMax;
        count++) {
      bytes += below.get(count).length();
    }
    return new PushLog(docId, cid, collectionId, creator, block, below.subList(0, count));
  }

  /** Returns this message without further blocks. */
  public PushLog headOnly() {
    return new PushLog(docId, cid, collectionId, creator, block);
  }

  /** Returns the size of all blocks in the message. */
  public long blockBytes() {
    long bytes = block.length();
    for (Bytes other : below) {
      bytes += other.length();
    }
    return bytes;
  }

  /** Returns all blocks in the message by their CIDs. */
  public Map<Cid, EncodedBlock> blocks() {
    if (!stored.isEmpty()) {
      return stored;
    }
    Map<Cid, EncodedBlock> all = new HashMap<>();
    below.stream().map(EncodedBlock::of).forEach(other -> all.put(other.cid(), other));
    all.put(cid, new EncodedBlock(cid, block.unsafeArray(), null));
    return all;
  }

  /** Returns the ID of the chain that the commit belongs to: the DocID or the collection ID. */
  public String chain() {
    return docId == null ? collectionId : docId.text();
  }

  /** Returns the height of the commit: one more than that of its highest parent. */
  public long height() {
    return commit().delta().priority();
  }

  /**
   * Returns whether the history is so long that other pushes should not wait for a peer that
   * traverses all of it.
   */
  public boolean isLong() {
    return isLong(height());
  }

  /** Returns whether a commit of this height has a long history. */
  public static boolean isLong(long height) {
    return height > SHORT_MAX;
  }

  /** Returns the CIDs of the commit's signature and fields. */
  public Set<Cid> parts() {
    Block commit = commit();
    Set<Cid> parts = new HashSet<>();
    commit.links().forEach(field -> parts.add(field.cid()));
    Cid signature = commit.signature();
    if (signature != null) {
      parts.add(signature);
    }
    return parts;
  }

  private Block commit() {
    return BlockCodec.decode(block.unsafeArray());
  }

  /** Encodes a message that only asks whether the receiver has applied the commit. */
  Bytes encodeProbe() {
    return headOnly().encode(true);
  }

  /** Returns whether a message is the result of {@link #encodeProbe}. */
  static boolean isProbe(Bytes message) {
    var fields = new CborFields(message);
    return fields.hasNext() && fields.next().equals("probe");
  }

  public Bytes encode() {
    return encode(false);
  }

  private Bytes encode(boolean isProbe) {
    var out = new CborWriter(256 + Math.toIntExact(blockBytes()) + 4 * below.size());
    out.mapHeader(below.isEmpty() && !isProbe ? 5 : 6);
    if (isProbe) {
      out.text("Probe").bool(true);
    }
    out.text("DocID").text(docId == null ? "" : docId.text());
    out.text("CID").bytes(cid.toBytes());
    out.text("CollectionID").text(collectionId);
    out.text("Creator").text(creator.toString());
    out.text("Block").bytes(block);
    if (!below.isEmpty()) {
      out.text("Blocks").arrayHeader(below.size());
      below.forEach(out::bytes);
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes a message. Throws INVALID_CBOR, INVALID_CID, INVALID_DOC_ID or PEER_FAULT. */
  public static PushLog decode(Bytes message) {
    var fields = new CborFields(message);
    String docId = "";
    Bytes cid = Bytes.EMPTY;
    String collectionId = "";
    String creator = "";
    Bytes block = Bytes.EMPTY;
    List<Bytes> below = List.of();
    while (fields.hasNext()) {
      switch (fields.next()) {
        case "docid" -> docId = fields.value().text();
        case "cid" -> cid = fields.value().bytes();
        case "collectionid" -> collectionId = fields.value().text();
        case "creator" -> creator = fields.value().text();
        case "block" -> block = fields.value().bytes();
        case "blocks" -> below = blocks(fields.value());
        default -> fields.skip();
      }
    }
    return new PushLog(
        docId.isEmpty() ? null : DocIds.parse(docId),
        Cid.fromBytes(cid.toArray()),
        collectionId,
        PeerId.parse(creator),
        block,
        below);
  }

  private static List<Bytes> blocks(CborReader in) {
    List<Bytes> blocks = new ArrayList<>();
    for (int i = in.arrayHeader(); i > 0; i--) {
      blocks.add(in.bytes());
    }
    return blocks;
  }
}
