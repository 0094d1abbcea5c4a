package io.defradb.db.write;

import io.defradb.crypto.AesGcm;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.EncryptionBlock;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Creates and stores the AES keys of encrypted documents and fields, and encrypts field changes
 * (CRDT deltas) with them. They are stored apart from other blocks.
 */
final class DeltaKeys {
  private final Overlay overlay;
  private final WriteRandom random;
  private boolean isLookedUp;
  private boolean isStored;

  DeltaKeys(Overlay overlay, WriteRandom random) {
    this.overlay = overlay;
    this.random = random;
  }

  /** A key and the CID of the block that contains it. */
  record DeltaKey(Cid cid, Bytes key) {}

  /**
   * Creates and stores a key.
   *
   * @param docId empty for a collection's blocks
   * @param fieldName {@code null} for the key of the whole document
   */
  DeltaKey create(DocId docId, @Nullable String fieldName) {
    Bytes key = Bytes.wrap(random.encryptionKey(docId, fieldName == null ? "" : fieldName));
    byte[] block = new EncryptionBlock(docId, fieldName, key).encode();
    Cid cid = BlockCodec.cid(block);
    overlay.put(ColumnFamilies.ENCRYPTION, cid.digest().unsafeArray(), block);
    return new DeltaKey(cid, key);
  }

  /** Returns whether any key exists. If not, no block need be read to find its key. */
  boolean isAny() {
    if (!isLookedUp) {
      isLookedUp = true;
      try (Cursor stored =
          overlay.snapshot().cursor(ColumnFamilies.ENCRYPTION, KeyRange.ALL, false)) {
        isStored = stored.next();
      }
    }
    return isStored || overlay.hasWrites(ColumnFamilies.ENCRYPTION);
  }

  /** Returns the key in a stored encryption block, or {@code null} if it is missing. */
  @Nullable DeltaKey find(Cid cid) {
    byte[] block = overlay.getUntracked(ColumnFamilies.ENCRYPTION, cid.digest().unsafeArray());
    return block == null ? null : new DeltaKey(cid, EncryptionBlock.decode(block).key());
  }

  /** Encrypts a value. Returns nonce, cipher text and tag, as stored in a delta. */
  Bytes seal(DeltaKey key, byte[] plain) {
    byte[] nonce = random.encryptionNonce();
    byte[] sealed = AesGcm.seal(key.key().toArray(), nonce, new byte[0], plain);
    byte[] data = Arrays.copyOf(nonce, nonce.length + sealed.length);
    System.arraycopy(sealed, 0, data, nonce.length, sealed.length);
    return Bytes.wrap(data);
  }
}
