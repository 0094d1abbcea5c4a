package io.defradb.db.secret;

import io.defradb.crdt.LwwRegister;
import io.defradb.crypto.AesGcm;
import io.defradb.dag.Block;
import io.defradb.dag.SealedBlocks;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encrypts and merges the deltas of secret fields. Each value has a key of its own, so the nonce is
 * constant.
 *
 * <pre>
 * "sealed-1" | AES-256-GCM(value CBOR | 80 | 00…)
 * </pre>
 */
public final class SealedValues {
  private static final byte[] MARK = SealedBlocks.MARK.toArray();
  private static final int KEY_BYTES = 32;
  private static final int PADDED_MIN = 64;
  private static final int PADDING_STEP_MAX = 4096;
  private static final byte END = (byte) 0x80;

  private SealedValues() {}

  /**
   * Decides like {@link LwwRegister#wins}, except that a secret field's initial null loses a tie.
   * Every creation writes all secret fields, and must not clear the values of a concurrent
   * creation.
   */
  public static boolean wins(long currentPriority, Bytes current, Block block, Bytes value) {
    long priority = block.delta().priority();
    if (priority == 1
        && currentPriority == 1
        && SealedBlocks.isSealed(block)
        && (current.equals(ValueCbor.NULL) || value.equals(ValueCbor.NULL))) {
      return !value.equals(ValueCbor.NULL);
    }
    return LwwRegister.wins(currentPriority, current, priority, value);
  }

  /** Encrypts a value with a key that is used for nothing else. */
  static Bytes seal(Bytes key, Bytes value) {
    int length = value.length();
    int step = Math.clamp(Integer.highestOneBit(length), PADDED_MIN, PADDING_STEP_MAX);
    byte[] padded = Arrays.copyOf(value.unsafeArray(), (length / step + 1) * step);
    padded[length] = END;
    byte[] sealed = AesGcm.seal(key.toArray(), new byte[AesGcm.NONCE_BYTES], MARK, padded);
    return Bytes.wrap(
        ByteBuffer.allocate(MARK.length + sealed.length).put(MARK).put(sealed).array());
  }

  /**
   * Decrypts a value. A damaged value is CBOR null instead of an error, because the nodes without
   * the key have accepted its commit.
   */
  static Bytes open(Bytes key, Bytes data) {
    if (key.length() != KEY_BYTES || data.length() < MARK.length + PADDED_MIN + AesGcm.TAG_BYTES) {
      return ValueCbor.NULL;
    }
    try {
      byte[] padded =
          AesGcm.open(
              key.toArray(),
              new byte[AesGcm.NONCE_BYTES],
              MARK,
              data.slice(MARK.length, data.length()).toArray());
      int end = padded.length - 1;
      while (end > 0 && padded[end] == 0) {
        end--;
      }
      return end > 0 && padded[end] == END
          ? Bytes.wrap(Arrays.copyOf(padded, end))
          : ValueCbor.NULL;
    } catch (DefraException damaged) {
      return ValueCbor.NULL;
    }
  }
}
