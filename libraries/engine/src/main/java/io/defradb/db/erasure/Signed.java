package io.defradb.db.erasure;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;

/**
 * An encoded order or receipt with its signature. The records of this node are signed when they are
 * sent, because its peer key is known only while replication runs.
 *
 * @param signer a peer ID; empty for this node
 */
public record Signed(Bytes payload, String signer, Bytes signature) {
  /** Returns a record of this node. */
  public static Signed own(Bytes payload) {
    return new Signed(payload, "", Bytes.EMPTY);
  }

  public boolean isOwn() {
    return signer.isEmpty();
  }

  public ByteSink write(ByteSink out) {
    return out.prefixed(payload).text(signer).prefixed(signature);
  }

  /** Reads a record without checking its signature. Throws CORRUPT. */
  public static Signed read(ByteSource in) {
    return new Signed(in.prefixed(), in.text(), in.prefixed());
  }
}
