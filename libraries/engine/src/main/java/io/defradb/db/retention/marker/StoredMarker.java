package io.defradb.db.retention.marker;

import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.storage.DigestMask;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** An entry of a {@link MarkerIndex} in its stored form. */
@SuppressWarnings("ArrayRecordComponent") // it is never compared
public record StoredMarker(byte[] key, byte[] value) {
  private static final int DIGEST_AT = 2 * Integer.BYTES + DocumentKey.UUID_BYTES;

  /** Returns the document of a marker's key. */
  public static DocId docId(byte[] key) {
    return DocumentKey.docId(Arrays.copyOf(key, DIGEST_AT));
  }

  /**
   * Returns the entry with its digests hidden by a mask. They were hidden by {@code from}, or not
   * at all if a store of format 2 has written them. Throws CORRUPT.
   */
  public StoredMarker masked(DigestMask from, DigestMask to) {
    int shortId = DocumentKey.collection(key);
    if (MarkerIndex.EVICTION.range(shortId).contains(key)) {
      return new StoredMarker(key, Eviction.decode(value, from).encode(to));
    }
    if (!MarkerIndex.FINGERPRINT.range(shortId).contains(key)) {
      return this;
    }
    int end = DIGEST_AT + DocumentMarkers.FINGERPRINT_BYTES;
    byte[] stored = Arrays.copyOfRange(key, DIGEST_AT, end);
    byte[] digest = to.key(key.length == end ? stored : from.reveal(stored));
    return new StoredMarker(
        ByteBuffer.allocate(DIGEST_AT + digest.length).put(key, 0, DIGEST_AT).put(digest).array(),
        value);
  }
}
