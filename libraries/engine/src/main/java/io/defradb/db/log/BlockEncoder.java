package io.defradb.db.log;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.SignatureBlock;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Cid;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes blocks as the changes that they contain, for the log and for peers. It omits the keys of
 * maps, the CIDs of blocks in the same group, and repetitions of DocIDs, names, version IDs and
 * signers' keys. The format is in {@code docs/formats/batches.md}. Not thread-safe.
 */
public final class BlockEncoder {
  private final ByteSink out;
  private final SymbolWriter symbols;

  /** The first blocks of the current group. Searching a few is cheaper than hashing them. */
  private final Cid[] first = new Cid[16];

  private final int[] hashes = new int[first.length];

  /** The positions of the later blocks of the current group. */
  private final Map<Cid, Integer> positions = new HashMap<>();

  private int count;
  private @Nullable DocId document;

  public BlockEncoder(ByteSink out, SymbolWriter symbols) {
    this.out = out;
    this.symbols = symbols;
  }

  /** Begins a group, whose blocks can refer to each other by position. */
  public void beginGroup() {
    positions.clear();
    count = 0;
  }

  /** Sets the document that the reader knows; it must have a canonical DocID. */
  void assume(@Nullable DocId known) {
    document = known;
  }

  /** Adds a block to the group. It is shortest after the blocks that it links to. */
  public void add(EncodedBlock block) {
    Block commit = parts(block);
    if (commit != null) {
      commit(commit);
    } else if (!signature(block.bytes())) {
      out.octet(BlockKind.RAW.ordinal()).prefixed(block.bytes());
    }
    if (count < first.length) {
      hashes[count] = block.cid().hashCode();
      first[count++] = block.cid();
    } else {
      positions.put(block.cid(), count++);
    }
  }

  /** Returns {@code null} unless a block is a commit that can be rebuilt from its parts. */
  public @Nullable Block parts(EncodedBlock block) {
    Block commit = block.commit();
    if (commit == null && BlockCodec.isCommit(block.bytes())) {
      try {
        commit = BlockCodec.decode(block.bytes());
      } catch (DefraException notCanonical) {
        return null;
      }
    }
    return commit != null && isExact(commit) ? commit : null;
  }

  /** Returns false for the rare strings and links that this form would change. */
  private boolean isExact(Block commit) {
    Delta delta = commit.delta();
    DocId docId = docId(delta);
    boolean isExact =
        (docId == null || docId.equals(document) || Uuids.of(docId) != null)
            && symbols.isExact(delta.schemaVersionId())
            && (!(delta instanceof Delta.Field field) || symbols.isExact(field.fieldName()))
            && isUsual(commit.signature())
            && isUsual(commit.encryption());
    return isExact && (isLeaf(commit) || areLinksExact(commit));
  }

  /** Most blocks have no links, and need no iterators. */
  private static boolean isLeaf(Block commit) {
    return commit.heads().isEmpty() && commit.links().isEmpty();
  }

  private boolean areLinksExact(Block commit) {
    boolean isExact = true;
    for (Cid head : commit.heads()) {
      isExact &= isUsual(head);
    }
    for (DagLink link : commit.links()) {
      isExact &= isUsual(link.cid()) && symbols.isExact(link.name());
    }
    return isExact;
  }

  private static boolean isUsual(@Nullable Cid link) {
    return link == null || link.codec() == Cid.DAG_CBOR;
  }

  private boolean signature(byte[] block) {
    SignatureBlock signature;
    try {
      signature = SignatureBlock.decode(block);
    } catch (DefraException other) {
      return false;
    }
    if (!symbols.isExact(signature.type())) {
      return false;
    }
    out.octet(BlockKind.SIGNATURE.ordinal());
    symbols.write(out, signature.type());
    symbols.write(out, signature.identity());
    out.prefixed(signature.value());
    return true;
  }

  private static @Nullable DocId docId(Delta delta) {
    return switch (delta) {
      case Delta.Field field -> field.docId();
      case Delta.Composite composite -> composite.docId();
      case Delta.Collection _ -> null;
    };
  }

  private void commit(Block commit) {
    switch (commit.delta()) {
      case Delta.Lww register -> {
        header(BlockKind.REGISTER, commit);
        symbols.write(out, register.fieldName());
        out.prefixed(register.data());
      }
      case Delta.Counter counter -> {
        header(BlockKind.COUNTER, commit);
        symbols.write(out, counter.fieldName());
        out.varint(counter.nonce()).prefixed(counter.data());
      }
      case Delta.Composite composite -> {
        header(BlockKind.COMPOSITE, commit);
        out.varint(composite.status());
      }
      case Delta.Collection _ -> header(BlockKind.COLLECTION, commit);
    }
    if (isLeaf(commit)) {
      out.varint(0).varint(0);
    } else {
      links(commit);
    }
    link(commit.encryption());
    link(commit.signature());
  }

  private void links(Block commit) {
    out.varint(commit.heads().size());
    for (Cid head : commit.heads()) {
      link(head);
    }
    out.varint(commit.links().size());
    for (DagLink link : commit.links()) {
      symbols.write(out, link.name());
      link(link.cid());
    }
  }

  private void header(BlockKind kind, Block commit) {
    DocId docId = docId(commit.delta());
    boolean isNew = docId != null && !docId.equals(document);
    out.octet(
        kind.ordinal()
            | (commit.signature() == null ? 0 : BlockKind.SIGNED)
            | (commit.encryption() == null ? 0 : BlockKind.ENCRYPTED)
            | (isNew ? BlockKind.NEW_DOCUMENT : 0));
    if (docId != null && isNew) {
      out.prefixed(Objects.requireNonNull(Uuids.of(docId)));
      document = docId;
    }
    out.varint(commit.delta().priority());
    symbols.write(out, commit.delta().schemaVersionId());
  }

  private void link(@Nullable Cid cid) {
    if (cid == null) {
      return;
    }
    int position = position(cid);
    if (position >= 0) {
      out.varint(count - position);
    } else {
      out.varint(0).prefixed(cid.digest());
    }
  }

  /** Returns the last position of a block in the group, or -1. */
  private int position(Cid cid) {
    Integer later = count > first.length ? positions.get(cid) : null;
    if (later != null) {
      return later;
    }
    int hash = cid.hashCode();
    int position = Math.min(count, first.length) - 1;
    while (position >= 0 && (hashes[position] != hash || !first[position].equals(cid))) {
      position--;
    }
    return position;
  }
}
