package io.defradb.db.keys;

import io.defradb.multiformats.Cid;

/**
 * The storage location of a content-addressed block: the sequence number of the change log entry
 * that holds it, and its position among that entry's blocks. Stored unencrypted, because it reveals
 * only the order of the log.
 *
 * <pre>
 * cid    digest 32 -> seq varint | place varint
 * cid    00        -> seq varint | 00: the last entry whose blocks are in the column family
 * </pre>
 */
public record BlockLocation(long seq, int place) {

  /** Returns the key of a block's location. */
  public static byte[] key(Cid cid) {
    return cid.digest().unsafeArray();
  }

  public byte[] encode() {
    return new Varints.Out(10).varint(seq).varint(place).toBytes();
  }

  /** Decodes a stored location. Throws CORRUPT. */
  public static BlockLocation decode(byte[] stored) {
    var in = new Varints.In(stored, 0);
    return new BlockLocation(in.varint(), in.small());
  }
}
