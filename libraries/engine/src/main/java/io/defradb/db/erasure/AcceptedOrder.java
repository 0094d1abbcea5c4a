package io.defradb.db.erasure;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import java.util.BitSet;

/**
 * An order as a node stores it and passes it on.
 *
 * @param accepted the positions of the documents for which the node has accepted the order
 */
public record AcceptedOrder(Signed signed, BitSet accepted) {
  /** Decodes the order. */
  public ErasureOrder order() {
    return ErasureOrder.decode(signed.payload());
  }

  public ByteSink write(ByteSink out) {
    return signed.write(out).prefixed(Bytes.wrap(accepted.toByteArray()));
  }

  /** Reads a record without checking its signature. Throws CORRUPT. */
  public static AcceptedOrder read(ByteSource in) {
    return new AcceptedOrder(Signed.read(in), BitSet.valueOf(in.prefixed().unsafeArray()));
  }
}
