package io.defradb.db.retention.marker;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.storage.Cursor;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Gives a transaction access to the markers of documents. Not thread-safe. */
public final class Markers {
  /** The space of cuts in the column family {@code local}. */
  public static final int CUT_SPACE = 18;

  /** The space of erased documents in the column family {@code local}. */
  public static final int ERASED_SPACE = 19;

  private final Overlay overlay;
  private final ToIntFunction<String> shortIds;

  public Markers(Overlay overlay, ToIntFunction<String> shortIds) {
    this.overlay = overlay;
    this.shortIds = shortIds;
  }

  /** Returns the markers of a document in a collection of this node. A malformed DocID has none. */
  public DocumentMarkers of(String collectionId, DocId docId) {
    return new DocumentMarkers(overlay, collectionId, shortIds.applyAsInt(collectionId), docId);
  }

  /** Prepares to read the markers of many documents. Most collections have only evictions. */
  public void prepare(String collectionId) {
    int shortId = shortIds.applyAsInt(collectionId);
    overlay.expectEmpty(ColumnFamilies.INDEX, MarkerIndex.PROMISE.range(shortId));
    overlay.expectEmpty(ColumnFamilies.INDEX, MarkerIndex.HANDOVER.range(shortId));
    overlay.expectEmpty(ColumnFamilies.LOCAL, KeyRange.prefix(cutKey(shortId, new byte[0])));
  }

  /** Prepares to create many documents. Most collections have no erased or evicted documents. */
  public void prepareCreation(String collectionId) {
    overlay.expectEmpty(
        ColumnFamilies.INDEX, MarkerIndex.EVICTION.range(shortIds.applyAsInt(collectionId)));
    overlay.expectEmpty(
        ColumnFamilies.LOCAL, KeyRange.prefix(erasedKey(collectionId, new DocId(""))));
  }

  /** Returns when a document was erased, also if this node lacks its collection. */
  public Optional<Instant> erasedAt(String collectionId, DocId docId) {
    return Optional.ofNullable(overlay.get(ColumnFamilies.LOCAL, erasedKey(collectionId, docId)))
        .map(stored -> Instant.ofEpochMilli(new ByteSource(stored).varint()));
  }

  /** Marks a document as erased. The marker outlives its collection. */
  public void putErased(String collectionId, DocId docId, Instant time) {
    overlay.put(
        ColumnFamilies.LOCAL,
        erasedKey(collectionId, docId),
        new ByteSink().varint(time.toEpochMilli()).toBytes());
  }

  static byte[] erasedKey(String collectionId, DocId docId) {
    return ((char) ERASED_SPACE + collectionId + docId.text()).getBytes(StandardCharsets.UTF_8);
  }

  static byte[] cutKey(int shortId, byte[] uuid) {
    return ByteBuffer.allocate(1 + Integer.BYTES + uuid.length)
        .put((byte) CUT_SPACE)
        .putInt(shortId)
        .put(uuid)
        .array();
  }

  /** Returns whether the history of any document of a collection is cut. */
  public boolean hasCuts(String collectionId) {
    try (Cursor cuts =
        overlay.cursor(
            ColumnFamilies.LOCAL,
            KeyRange.prefix(cutKey(shortIds.applyAsInt(collectionId), new byte[0])))) {
      return cuts.next();
    }
  }

  /** Returns whether a collection has evicted documents that other nodes keep. */
  public boolean hasEvicted(String collectionId) {
    try (Cursor markers = evictions(collectionId, DocumentKey.docId(new UUID(0, 0)), null)) {
      while (markers.next()) {
        if (!decode(markers.value()).heads().isEmpty()) { // a truncation leaves no heads
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns the {@link Eviction}s of a range of documents. Each key ends with a UUID. Close the
   * result.
   *
   * @param to exclusive; {@code null} = the end of the collection
   */
  public Cursor evictions(String collectionId, DocId from, @Nullable DocId to) {
    int shortId = shortIds.applyAsInt(collectionId);
    MarkerIndex index = MarkerIndex.EVICTION;
    return overlay.cursor(
        ColumnFamilies.INDEX,
        new KeyRange(
            index.key(shortId, uuid(from)),
            to == null ? index.range(shortId).to() : index.key(shortId, uuid(to))));
  }

  /** Decodes a value of {@link #evictions}. Throws CORRUPT. */
  public Eviction decode(byte[] stored) {
    return Eviction.decode(stored, overlay.snapshot().mask());
  }

  /**
   * Hides the digests in the markers that an encrypted store of format 2 has written.
   *
   * @param from a key in {@link MarkerIndex#all}
   * @return the key at which to continue after {@code max} markers; {@code null} at the end
   */
  public byte @Nullable [] hideDigests(int shortId, byte[] from, int max) {
    DigestMask mask = overlay.snapshot().mask();
    var rest = new KeyRange(from, MarkerIndex.all(shortId).to());
    try (Cursor markers = overlay.cursor(ColumnFamilies.INDEX, rest)) {
      for (int count = 0; mask.isHiding() && markers.next(); count++) {
        byte[] key = markers.key();
        byte[] value = markers.value();
        if (count == max) {
          return key;
        }
        StoredMarker hidden = new StoredMarker(key, value).masked(mask, mask);
        if (!Arrays.equals(key, hidden.key())) {
          overlay.delete(ColumnFamilies.INDEX, key);
          if (overlay.get(ColumnFamilies.INDEX, hidden.key()) == null) {
            overlay.put(ColumnFamilies.INDEX, hidden.key(), value);
          }
        } else if (!Arrays.equals(value, hidden.value())) {
          overlay.put(ColumnFamilies.INDEX, key, hidden.value());
        }
      }
    }
    return null;
  }

  static byte[] uuid(DocId docId) {
    return Objects.requireNonNullElse(DocumentKey.uuid(docId), new byte[0]);
  }
}
