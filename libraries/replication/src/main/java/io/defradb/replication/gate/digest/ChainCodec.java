package io.defradb.replication.gate.digest;

import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes lists of document IDs with the CIDs of their heads (newest commits), for the
 * messages of set reconciliation between two peers.
 *
 * <pre>
 * count varint, (UUID of the DocID bytes | count varint, CID 36 bytes*)*
 * </pre>
 *
 * <p>{@code bytes} follow their length as a varint. A collection's own chain has a UUID of zeros.
 */
public final class ChainCodec {
  /** Maximum number of heads sent for one chain. More of them follow when these are merged. */
  private static final int HEADS_MAX = 256;

  private ChainCodec() {}

  public static void write(ByteSink out, List<ChainHeads> chains) {
    out.varint(chains.size());
    for (ChainHeads chain : chains) {
      write(out, chain.docId());
      out.cids(chain.heads().subList(0, Math.min(chain.heads().size(), HEADS_MAX)));
    }
  }

  /** Writes a DocID, or nothing for the end of a range without one. */
  public static void write(ByteSink out, @Nullable DocId docId) {
    out.prefixed(docId == null ? Bytes.EMPTY : Bytes.wrap(DocIdRange.uuid(docId)));
  }

  public static List<ChainHeads> chains(ByteSource in) {
    return in.list(chain -> new ChainHeads(docId(chain), chain.cids()));
  }

  public static DocId docId(ByteSource in) {
    DocId docId = end(in);
    if (docId == null) {
      throw fault();
    }
    return docId;
  }

  /** Reads a DocID, or {@code null} for the end of a range without one. */
  public static @Nullable DocId end(ByteSource in) {
    Bytes uuid = in.prefixed();
    if (uuid.isEmpty()) {
      return null;
    }
    if (uuid.length() != DocumentKey.UUID_BYTES) {
      throw fault();
    }
    return DocumentKey.docId(uuid.unsafeArray(), 0);
  }

  public static DefraException fault() {
    return new DefraException(ErrorCode.PEER_FAULT, "unexpected content");
  }
}
