package io.defradb.replication.protocol.compact;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.dag.SignatureBlock;
import io.defradb.db.CommitAccess;
import io.defradb.db.log.ByteSink;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Packs groups of blocks into one {@link Packet}. It omits the keys of maps, the CIDs of blocks in
 * the same group, and repetitions of DocIDs, names, version IDs and signers' keys. The format is in
 * {@code docs/formats/batches.md}. Not thread-safe.
 */
public final class BlockPacker {
  /** Maximum number of symbols in a packet. Further strings are written in place. */
  static final int SYMBOLS_MAX = 1024;

  private final ByteSink out = new ByteSink();
  private final List<Bytes> symbols = new ArrayList<>();
  private final Map<Bytes, Integer> symbolNumbers = new HashMap<>();
  private final Map<String, Bytes> encodedTexts = new HashMap<>();
  private final CRC32 checksum = new CRC32();

  /** The positions of the blocks of the current group. */
  private final Map<Cid, Integer> positions = new HashMap<>();

  private @Nullable DocId lastWritten;
  private @Nullable DocId lastChecked;

  /** Creates an empty packet. */
  public BlockPacker() {}

  /** Adds a string that probably repeats. */
  public void text(String text) {
    symbol(encodedTexts.computeIfAbsent(text, Bytes::utf8));
  }

  /** Adds a group with the roots, and with those of the other blocks that they lead to. */
  public void group(List<Bytes> roots, List<Bytes> others) {
    List<BlockGraph.Node> nodes = BlockGraph.sort(roots, others, this::isPackable);
    out.varint(nodes.size());
    positions.clear();
    for (BlockGraph.Node node : nodes) {
      Block commit = node.commit();
      if (commit != null) {
        commit(commit);
      } else if (!signature(node.bytes())) {
        out.octet(BlockKind.RAW.ordinal()).prefixed(node.bytes());
      }
      positions.put(node.cid(), positions.size());
      checksum.update(node.cid().digest().unsafeArray());
    }
  }

  /** Compresses everything that was added. */
  public Packet finish() {
    byte[] plain = out.toBytes();
    byte[] body = Compression.deflate(plain);
    int plainLength = body.length < plain.length ? plain.length : 0;
    return new Packet(List.copyOf(symbols), plainLength, Bytes.wrap(body), checksum.getValue());
  }

  /** Returns false for the rare strings and links that the packed form would change. */
  private boolean isPackable(Block commit) {
    Delta delta = commit.delta();
    DocId docId = CommitAccess.docId(delta);
    boolean isPackable =
        (docId == null || isCanonical(docId))
            && isExact(delta.schemaVersionId())
            && (!(delta instanceof Delta.Lww register) || isExact(register.fieldName()))
            && (!(delta instanceof Delta.Counter counter) || isExact(counter.fieldName()))
            && isUsual(commit.signature())
            && isUsual(commit.encryption());
    for (Cid head : commit.heads()) {
      isPackable &= isUsual(head);
    }
    for (DagLink link : commit.links()) {
      isPackable &= isUsual(link.cid()) && isExact(link.name());
    }
    return isPackable;
  }

  private static boolean isUsual(@Nullable Cid link) {
    return link == null || link.codec() == Cid.DAG_CBOR;
  }

  private boolean isExact(String text) {
    return encodedTexts.containsKey(text) || Bytes.utf8(text).toUtf8().equals(text);
  }

  private boolean isCanonical(DocId docId) {
    try {
      if (!docId.equals(lastChecked)
          && !docId.text().equals(BlockKind.DOC_ID_PREFIX + uuid(docId))) {
        return false;
      }
      lastChecked = docId;
      return true;
    } catch (IllegalArgumentException | IndexOutOfBoundsException otherForm) {
      return false;
    }
  }

  private static UUID uuid(DocId docId) {
    return UUID.fromString(docId.text().substring(BlockKind.DOC_ID_PREFIX.length()));
  }

  private boolean signature(Bytes block) {
    SignatureBlock signature;
    try {
      signature = SignatureBlock.decode(block.unsafeArray());
    } catch (DefraException other) {
      return false;
    }
    if (!isExact(signature.type())) {
      return false;
    }
    out.octet(BlockKind.SIGNATURE.ordinal());
    text(signature.type());
    symbol(signature.identity());
    out.prefixed(signature.value());
    return true;
  }

  private void commit(Block commit) {
    Delta delta = commit.delta();
    if (delta instanceof Delta.Lww register) {
      header(BlockKind.REGISTER, commit);
      text(register.fieldName());
      out.prefixed(register.data());
    } else if (delta instanceof Delta.Counter counter) {
      header(BlockKind.COUNTER, commit);
      text(counter.fieldName());
      out.varint(counter.nonce()).prefixed(counter.data());
    } else if (delta instanceof Delta.Composite composite) {
      header(BlockKind.COMPOSITE, commit);
      out.varint(composite.status());
    } else {
      header(BlockKind.COLLECTION, commit);
    }
    out.varint(commit.heads().size());
    commit.heads().forEach(this::link);
    out.varint(commit.links().size());
    for (DagLink link : commit.links()) {
      text(link.name());
      link(link.cid());
    }
    link(commit.encryption());
    link(commit.signature());
  }

  private void header(BlockKind kind, Block commit) {
    DocId docId = CommitAccess.docId(commit.delta());
    boolean isNew = docId != null && !docId.equals(lastWritten);
    out.octet(
        kind.ordinal()
            | (commit.signature() == null ? 0 : BlockKind.SIGNED)
            | (commit.encryption() == null ? 0 : BlockKind.ENCRYPTED)
            | (isNew ? BlockKind.NEW_DOCUMENT : 0));
    if (docId != null && isNew) {
      UUID uuid = uuid(docId);
      ByteBuffer bits = ByteBuffer.allocate(2 * Long.BYTES);
      bits.putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits());
      out.prefixed(Bytes.wrap(bits.array()));
      lastWritten = docId;
    }
    out.varint(commit.delta().priority());
    text(commit.delta().schemaVersionId());
  }

  private void link(@Nullable Cid cid) {
    Integer position = positions.get(cid);
    if (position != null) {
      out.varint(positions.size() - position);
    } else if (cid != null) {
      out.varint(0).prefixed(cid.digest());
    }
  }

  private void symbol(Bytes symbol) {
    Integer number = symbolNumbers.get(symbol);
    if (number == null
        && symbols.size() < SYMBOLS_MAX
        && symbol.length() <= SymbolTable.SYMBOL_BYTES_MAX) {
      symbols.add(symbol);
      number = symbols.size();
      symbolNumbers.put(symbol, number);
    }
    if (number == null) {
      out.varint(0).prefixed(symbol);
    } else {
      out.varint(number);
    }
  }
}
