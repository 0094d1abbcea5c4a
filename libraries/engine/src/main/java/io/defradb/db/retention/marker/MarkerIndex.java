package io.defradb.db.retention.marker;

import io.defradb.storage.KeyRange;
import java.nio.ByteBuffer;

/**
 * The markers that are stored in the column family {@code index}, which does not pay for the
 * encryption of each value. Their keys continue with a document's UUID.
 */
public enum MarkerIndex {
  /** An {@link Eviction}. */
  EVICTION(0x7fff_fffd),
  /** The height of a cut block, under its fingerprint. */
  FINGERPRINT(0x7fff_fffc),
  /** The log entry up to which another node relies on this node for the document's history. */
  PROMISE(0x7fff_fffb),
  /** The log entry with which a keeper has delivered the document to Kafka. */
  HANDOVER(0x7fff_fffa);

  private final int id;

  MarkerIndex(int id) {
    this.id = id;
  }

  /** Returns a key, or the prefix of all keys for an empty {@code rest}. */
  public byte[] key(int shortId, byte[] rest) {
    return ByteBuffer.allocate(2 * Integer.BYTES + rest.length)
        .putInt(shortId)
        .putInt(id)
        .put(rest)
        .array();
  }

  public KeyRange range(int shortId) {
    return KeyRange.prefix(key(shortId, new byte[0]));
  }

  /** Returns the range of all markers of a collection. */
  public static KeyRange all(int shortId) {
    return new KeyRange(HANDOVER.range(shortId).from(), EVICTION.range(shortId).to());
  }
}
