package io.defradb.db.retention.marker;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.OverlayLocalState;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.storage.Cursor;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Reads and writes the markers of one document in a transaction. Not thread-safe. */
public final class DocumentMarkers {
  /** The result of {@link #number} and {@link #fingerprint} without a marker. */
  public static final long NONE = -1;

  /** The fingerprint's value for a block within the horizon that a keeper has found to be new. */
  public static final long NEW = 0;

  static final int FINGERPRINT_BYTES = 16;

  private final Overlay overlay;
  private final LocalState local;
  private final String collectionId;
  private final int shortId;
  private final DocId docId;
  private final byte[] uuid;

  DocumentMarkers(Overlay overlay, String collectionId, int shortId, DocId docId) {
    this.overlay = overlay;
    this.local = new OverlayLocalState(overlay);
    this.collectionId = collectionId;
    this.shortId = shortId;
    this.docId = docId;
    this.uuid = Markers.uuid(docId);
  }

  public DocId docId() {
    return docId;
  }

  public boolean isErased() {
    return Markers.ERASED.contains(local, collectionId + docId.text());
  }

  /** Throws DOCUMENT_ERASED or DOCUMENT_EVICTED unless the document may be created. */
  public void requireNew() {
    if (isErased()) {
      throw new DefraException(
          ErrorCode.DOCUMENT_ERASED,
          "a document with this key or these values was erased, and cannot return. To use a key again, set the field generation to a higher number",
          "DocID",
          docId);
    }
    requireNotEvicted();
  }

  /**
   * Throws DOCUMENT_EVICTED, because a write without the document's history would lose on other
   * nodes.
   */
  public void requireNotEvicted() {
    Eviction eviction = eviction();
    if (eviction != null) {
      throw eviction.heads().isEmpty()
          ? clearing()
          : new DefraException(
              ErrorCode.DOCUMENT_EVICTED,
              "the document was evicted from this node: bring it back with `p2p document sync`",
              "DocID",
              docId);
    }
  }

  /** Returns the error for a document that cannot return yet. */
  public DefraException clearing() {
    return new DefraException(
        ErrorCode.BUSY, "the document's history is still being removed", "DocID", docId);
  }

  public @Nullable Eviction eviction() {
    byte[] stored = overlay.get(ColumnFamilies.INDEX, MarkerIndex.EVICTION.key(shortId, uuid));
    return stored == null ? null : Eviction.decode(stored, overlay.snapshot().mask());
  }

  public void put(Eviction eviction) {
    overlay.put(
        ColumnFamilies.INDEX,
        MarkerIndex.EVICTION.key(shortId, uuid),
        eviction.encode(overlay.snapshot().mask()));
  }

  public void put(HistoryCut cut) {
    Markers.CUTS.of(shortId).put(local, Bytes.wrap(uuid), cut);
  }

  public void put(MarkerIndex index, long number) {
    putNumber(index.key(shortId, uuid), number);
  }

  /** Deletes a marker if it exists. */
  public void delete(MarkerIndex index) {
    byte[] key = index.key(shortId, uuid);
    if (overlay.get(ColumnFamilies.INDEX, key) != null) {
      overlay.delete(ColumnFamilies.INDEX, key);
    }
  }

  public @Nullable HistoryCut cut() {
    return Markers.CUTS.of(shortId).get(local, Bytes.wrap(uuid)).orElse(null);
  }

  /** Deletes the cut, but not its fingerprints. */
  public void deleteCut() {
    Markers.CUTS.of(shortId).delete(local, Bytes.wrap(uuid));
  }

  /** Returns the value of a promise or handover, or {@link #NONE}. */
  public long number(MarkerIndex index) {
    return readNumber(index.key(shortId, uuid));
  }

  /** Returns the height of a cut block, {@link #NEW} or {@link #NONE}. */
  public long fingerprint(Cid block) {
    DigestMask mask = overlay.snapshot().mask();
    long height = readNumber(fingerprintKey(block, mask));
    return height == NONE && mask.isHiding()
        ? readNumber(fingerprintKey(block, DigestMask.NONE))
        : height;
  }

  public void putFingerprint(Cid block, long height) {
    putNumber(fingerprintKey(block, overlay.snapshot().mask()), height);
  }

  public void deleteFingerprint(Cid block) {
    overlay.delete(ColumnFamilies.INDEX, fingerprintKey(block, overlay.snapshot().mask()));
    byte[] unconverted = fingerprintKey(block, DigestMask.NONE);
    if (overlay.get(ColumnFamilies.INDEX, unconverted) != null) { // a deletion stores its key
      overlay.delete(ColumnFamilies.INDEX, unconverted);
    }
  }

  /** Deletes the fingerprints with some values. */
  public void deleteFingerprints(LongPredicate isDeleted) {
    List<byte[]> keys = new ArrayList<>();
    try (Cursor stored = overlay.cursor(ColumnFamilies.INDEX, fingerprints())) {
      while (stored.next()) {
        if (isDeleted.test(new ByteSource(stored.value()).varint())) {
          keys.add(stored.key());
        }
      }
    }
    keys.forEach(key -> overlay.delete(ColumnFamilies.INDEX, key));
  }

  /** Returns the keys of all fingerprints. */
  public KeyRange fingerprints() {
    return KeyRange.prefix(MarkerIndex.FINGERPRINT.key(shortId, uuid));
  }

  /** Returns a key. It is not hidden in a store of format 2 that is still being converted. */
  private byte[] fingerprintKey(Cid block, DigestMask mask) {
    byte[] fingerprint = mask.key(Arrays.copyOf(block.digest().unsafeArray(), FINGERPRINT_BYTES));
    return MarkerIndex.FINGERPRINT.key(
        shortId,
        ByteBuffer.allocate(uuid.length + fingerprint.length).put(uuid).put(fingerprint).array());
  }

  private long readNumber(byte[] key) {
    byte[] stored = overlay.get(ColumnFamilies.INDEX, key);
    return stored == null ? NONE : new ByteSource(stored).varint();
  }

  private void putNumber(byte[] key, long number) {
    overlay.put(ColumnFamilies.INDEX, key, new ByteSink().varint(number).toBytes());
  }
}
