package io.defradb.db.retention.marker;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.OverlayLocalState;
import io.defradb.db.local.RecordKind;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.Cursor;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyRange;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Gives a transaction access to the markers of documents. Not thread-safe. */
public final class Markers {
  /** By the collection ID and the DocID, without a separator. */
  public static final LocalTable<String, Instant> ERASED =
      LocalTable.of(
          RecordKind.ERASED_DOCUMENT,
          Codec.UTF8,
          Codec.VARINT.map(Instant::ofEpochMilli, Instant::toEpochMilli));

  /** By the UUID of the document. */
  static final GroupedTable<Integer, Bytes, HistoryCut> CUTS =
      GroupedTable.byCollection(
          RecordKind.HISTORY_CUT,
          Codec.BYTES,
          Codec.ofBytes(HistoryCut::encode, HistoryCut::decode));

  private final Overlay overlay;
  private final LocalState local;
  private final ToIntFunction<String> shortIds;

  public Markers(Overlay overlay, ToIntFunction<String> shortIds) {
    this.overlay = overlay;
    this.local = new OverlayLocalState(overlay);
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
    overlay.expectEmpty(ColumnFamilies.LOCAL, CUTS.of(shortId).range());
  }

  /** Prepares to create many documents. Most collections have no erased or evicted documents. */
  public void prepareCreation(String collectionId) {
    overlay.expectEmpty(
        ColumnFamilies.INDEX, MarkerIndex.EVICTION.range(shortIds.applyAsInt(collectionId)));
    overlay.expectEmpty(
        ColumnFamilies.LOCAL, ERASED.startingWith(Codec.UTF8, collectionId).range());
  }

  /** Returns when a document was erased, also if this node lacks its collection. */
  public Optional<Instant> erasedAt(String collectionId, DocId docId) {
    return ERASED.get(local, collectionId + docId.text());
  }

  /** Marks a document as erased. The marker outlives its collection. */
  public void putErased(String collectionId, DocId docId, Instant time) {
    ERASED.put(local, collectionId + docId.text(), time);
  }

  /** Returns whether the history of any document of a collection is cut. */
  public boolean hasCuts(String collectionId) {
    return !CUTS.of(shortIds.applyAsInt(collectionId)).isEmpty(local);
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
