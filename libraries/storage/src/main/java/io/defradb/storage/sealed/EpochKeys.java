package io.defradb.storage.sealed;

import io.defradb.crypto.Hkdf;
import io.defradb.multiformats.Bytes;
import java.nio.charset.StandardCharsets;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * Derives the data keys for encryption at rest from the master key with HKDF-SHA256, one for each
 * epoch (opening of the store). It follows RFC 5869 with the epoch's salt, and truncates one block
 * of output to the master key's length.
 */
final class EpochKeys {
  static final int SALT_BYTES = 16;
  private static final int INDEX_KEY_BYTES = 32;
  private static final byte[] INFO = "defradb/storage/1".getBytes(StandardCharsets.US_ASCII);

  private final byte[] master;

  /**
   * Prepares the derivation from a master key.
   *
   * @param master 16, 24 or 32 bytes
   */
  EpochKeys(Bytes master) {
    int length = master.length();
    if (length != 16 && length != 24 && length != 32) {
      throw new IllegalArgumentException("an AES key has 16, 24 or 32 bytes, not " + length);
    }
    this.master = master.toArray();
  }

  SecretKey derive(byte[] salt) {
    return new SecretKeySpec(Hkdf.derive(master, salt, INFO, master.length), "AES");
  }

  /** Derives the key of index entries, so that the master key itself is not used for them. */
  byte[] indexKey() {
    return Hkdf.derive(
        master, new byte[0], "index".getBytes(StandardCharsets.US_ASCII), INDEX_KEY_BYTES);
  }
}
