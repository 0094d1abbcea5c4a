package io.defradb.replication.protocol.subdag;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.List;

/**
 * A request to a peer for given root blocks and all blocks reachable from them, except the history
 * that the requester already has.
 *
 * <pre>
 * 01 | count varint, roots | count varint, known commits; a CID is 36 bytes
 * </pre>
 *
 * @param roots the requested blocks
 * @param known commits that the requesting node has with everything below them
 */
public record SubDagRequest(List<Cid> roots, List<Cid> known) {
  static final int BYTES_MAX = 64 << 10;
  private static final int VERSION = 1;
  public static final int CIDS_MAX = 512;

  /**
   * Truncates both lists to their maximum length. A missing known commit only causes blocks to be
   * sent twice.
   */
  public SubDagRequest {
    roots = List.copyOf(roots.subList(0, Math.min(roots.size(), CIDS_MAX)));
    known = List.copyOf(known.subList(0, Math.min(known.size(), CIDS_MAX)));
  }

  Bytes encode() {
    return Bytes.wrap(new ByteSink().octet(VERSION).cids(roots).cids(known).toBytes());
  }

  /** Decodes a request. Throws PEER_FAULT if it is malformed. */
  static SubDagRequest decode(Bytes message) {
    try {
      var in = new ByteSource(message.unsafeArray());
      if (in.octet() != VERSION) {
        throw ByteSource.corrupt(null);
      }
      return new SubDagRequest(in.cids(), in.cids());
    } catch (RuntimeException malformed) {
      throw SubDags.fault("malformed request for blocks");
    }
  }
}
