package io.defradb.storage.sealed;

import io.defradb.crypto.GcmWarmUp;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts single values of the key-value store with AES-GCM, for encryption at rest.
 *
 * <pre>
 * 01 | epoch varint | counter varint | cipher text | tag, 16 bytes
 * nonce: counter, 12 bytes big-endian; additional data: column id, 1 byte, then the key
 * </pre>
 *
 * The counter never repeats within an epoch, and only one process uses an epoch's key. So no nonce
 * is used twice with the same key. Thread-safe.
 */
final class ValueSealer {
  private static final byte VERSION = 1;
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;
  private static final int CIPHERS = 32;

  private final int epoch;
  private final SecretKey key;
  private final IntFunction<SecretKey> keyOfEpoch;
  private final AtomicLong counter = new AtomicLong();
  private final OpenedValues opened = new OpenedValues();

  /** A cipher expands each new key, and a scan meets the epochs in any order. */
  private final ThreadLocal<@Nullable Cipher[]> ciphers =
      ThreadLocal.withInitial(() -> new Cipher[CIPHERS]);

  /**
   * Creates a sealer for one epoch.
   *
   * @param keyOfEpoch throws CORRUPT for an unknown epoch
   */
  ValueSealer(int epoch, SecretKey key, IntFunction<SecretKey> keyOfEpoch) {
    this.epoch = epoch;
    this.key = key;
    this.keyOfEpoch = keyOfEpoch;
  }

  byte[] seal(ColumnFamily columnFamily, byte[] storeKey, byte[] value) {
    GcmWarmUp.before(value.length);
    long count = counter.getAndIncrement();
    int head = 1 + varintBytes(epoch) + varintBytes(count);
    byte[] sealed = new byte[head + value.length + TAG_BYTES];
    sealed[0] = VERSION;
    putVarint(sealed, putVarint(sealed, 1, epoch), count);
    try {
      Cipher aes = start(Cipher.ENCRYPT_MODE, epoch, count, columnFamily, storeKey);
      aes.doFinal(value, 0, value.length, sealed, head);
      return sealed;
    } catch (GeneralSecurityException e) {
      throw new DefraException(ErrorCode.INTERNAL, "cannot encrypt a value", e);
    }
  }

  /** Decrypts a value. Throws CORRUPT if it was not encrypted for this column family and key. */
  byte[] open(ColumnFamily columnFamily, byte[] storeKey, byte[] sealed) {
    return OpenedValues.isWorthKeeping(sealed)
        ? opened.open(columnFamily, storeKey, sealed, () -> decrypt(columnFamily, storeKey, sealed))
        : decrypt(columnFamily, storeKey, sealed);
  }

  private byte[] decrypt(ColumnFamily columnFamily, byte[] storeKey, byte[] sealed) {
    if (sealed.length < 3 + TAG_BYTES || sealed[0] != VERSION) {
      throw corrupt(columnFamily, null);
    }
    GcmWarmUp.before(sealed.length);
    long sealedEpoch = varint(sealed, 1, columnFamily);
    int at = 1 + varintBytes(sealedEpoch);
    long count = varint(sealed, at, columnFamily);
    at += varintBytes(count);
    if (sealed.length < at + TAG_BYTES || sealedEpoch > Integer.MAX_VALUE) {
      throw corrupt(columnFamily, null);
    }
    try {

      return start(Cipher.DECRYPT_MODE, (int) sealedEpoch, count, columnFamily, storeKey)
          .doFinal(sealed, at, sealed.length - at);
    } catch (GeneralSecurityException e) {
      throw corrupt(columnFamily, e);
    }
  }

  /** Returns the epoch in which a value was encrypted. Throws CORRUPT. */
  static long epochOf(ColumnFamily columnFamily, byte[] sealed) {
    return varint(sealed, 1, columnFamily);
  }

  private Cipher start(
      int mode, int keyEpoch, long count, ColumnFamily columnFamily, byte[] storeKey)
      throws GeneralSecurityException {
    byte[] nonce = new byte[NONCE_BYTES];
    for (int i = 0; i < Long.BYTES; i++) {
      nonce[NONCE_BYTES - 1 - i] = (byte) (count >>> 8 * i);
    }
    @Nullable Cipher[] own = ciphers.get();
    Cipher aes = Objects.requireNonNullElseGet(own[keyEpoch % CIPHERS], ValueSealer::newCipher);
    own[keyEpoch % CIPHERS] = aes;
    SecretKey with = keyEpoch == epoch ? key : keyOfEpoch.apply(keyEpoch);
    aes.init(mode, with, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    byte[] additional = new byte[1 + storeKey.length];
    additional[0] = (byte) columnFamily.id();
    System.arraycopy(storeKey, 0, additional, 1, storeKey.length);
    aes.updateAAD(additional);
    return aes;
  }

  private static Cipher newCipher() {
    try {
      return Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK has AES-GCM", e);
    }
  }

  private static DefraException corrupt(ColumnFamily columnFamily, @Nullable Throwable cause) {
    return new DefraException(
        ErrorCode.CORRUPT,
        "a stored value was changed",
        Map.of("Column", columnFamily.name()),
        cause);
  }

  private static int varintBytes(long value) {
    int bits = Long.SIZE - Long.numberOfLeadingZeros(value | 1);
    return (bits + 6) / 7;
  }

  private static int putVarint(byte[] out, int from, long value) {
    int at = from;
    long rest = value;
    while (rest >= 0x80) {
      out[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    out[at++] = (byte) rest;
    return at;
  }

  /**
   * Reads a varint. Rejects encodings that are longer than necessary, so that a value has only one
   * encrypted form.
   */
  private static long varint(byte[] in, int from, ColumnFamily columnFamily) {
    long value = 0;
    for (int i = 0; i < 9 && from + i < in.length; i++) {
      byte next = in[from + i];
      value |= (long) (next & 0x7f) << 7 * i;
      if (next >= 0) {
        if (i > 0 && next == 0) {
          break;
        }
        return value;
      }
    }
    throw corrupt(columnFamily, null);
  }
}
