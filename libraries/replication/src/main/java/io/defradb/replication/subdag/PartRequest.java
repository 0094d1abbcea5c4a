package io.defradb.replication.subdag;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;

/**
 * A request to a peer for a range of one block's bytes.
 *
 * <pre>
 * CID, 36 bytes | offset varint | maximum length varint
 * </pre>
 */
record PartRequest(Cid cid, int offset, int bytesMax) {
  static final int BYTES_MAX = 64;

  Bytes encode() {
    return Bytes.wrap(new ByteSink().cid(cid).varint(offset).varint(bytesMax).toBytes());
  }

  /** Decodes a request. Throws PEER_FAULT if it is malformed. */
  static PartRequest decode(Bytes message) {
    try {
      var in = new ByteSource(message.unsafeArray());
      return new PartRequest(in.cid(), in.small(), in.small());
    } catch (RuntimeException malformed) {
      throw SubDags.fault("malformed request for a part of a block");
    }
  }
}
