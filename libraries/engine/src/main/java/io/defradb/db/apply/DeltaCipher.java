package io.defradb.db.apply;

import io.defradb.crypto.AesGcm;
import io.defradb.dag.Block;
import io.defradb.dag.EncryptionBlock;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.ByteSink;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.multiformats.Sha256;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts the value in the CRDT delta (the change of one field) of an encrypted document. The
 * encrypted data consist of nonce and cipher text.
 */
public final class DeltaCipher {
  private DeltaCipher() {}

  /**
   * Returns the block's unencrypted {@code data}, or {@code null} if its key is missing. The value
   * of a secret field is always CBOR null.
   */
  public static @Nullable Bytes plain(Overlay overlay, Block block, Bytes data) {
    Cid encryption = block.encryption();
    if (encryption == null) {
      return data;
    }
    if (SealedBlocks.isSealed(block)) {
      return ValueCbor.NULL; // only FieldKeys opens the value of a secret field
    }
    byte[] stored =
        overlay.getUntracked(ColumnFamilies.ENCRYPTION, encryption.digest().unsafeArray());
    return stored == null ? null : open(EncryptionBlock.decode(stored).key(), data);
  }

  /**
   * Encrypts data in the form of a delta. The nonce is derived from the key and the data, so it
   * repeats only with them.
   */
  public static Bytes seal(Bytes key, Bytes plain) {
    byte[] digest = Sha256.hash(new ByteSink().prefixed(key).prefixed(plain).toBytes());
    byte[] nonce = Arrays.copyOf(digest, AesGcm.NONCE_BYTES);
    byte[] sealed = AesGcm.seal(key.toArray(), nonce, new byte[0], plain.toArray());
    return Bytes.wrap(
        ByteBuffer.allocate(nonce.length + sealed.length).put(nonce).put(sealed).array());
  }

  /** Decrypts data. Throws PEER_FAULT if that fails, because then it never contained a value. */
  private static Bytes open(Bytes key, Bytes data) {
    byte[] bytes = data.unsafeArray();
    if (key.isEmpty() || bytes.length < AesGcm.NONCE_BYTES + AesGcm.TAG_BYTES) {
      throw damaged(null);
    }
    byte[] nonce = Arrays.copyOf(bytes, AesGcm.NONCE_BYTES);
    byte[] sealed = Arrays.copyOfRange(bytes, AesGcm.NONCE_BYTES, bytes.length);
    try {
      return Bytes.wrap(AesGcm.open(key.toArray(), nonce, new byte[0], sealed));
    } catch (DefraException failure) {
      throw damaged(failure);
    }
  }

  private static DefraException damaged(@Nullable Throwable cause) {
    return new DefraException(
        ErrorCode.PEER_FAULT, "invalid commit: its data cannot be decrypted with its key", cause);
  }
}
