package io.defradb.storage;

import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Hides the digests that an encrypted store has in keys and in unencrypted values. The digest of a
 * block would confirm a guess of its content. Equal digests must stay equal, so each half is one
 * AES block. Thread-safe.
 */
public final class DigestMask {
  /** Changes nothing, for a store without encryption. */
  public static final DigestMask NONE = new DigestMask(null);

  private final @Nullable SecretKeySpec key;
  private final ThreadLocal<Cipher> hiding =
      ThreadLocal.withInitial(() -> cipher(Cipher.ENCRYPT_MODE));
  private final ThreadLocal<Cipher> revealing =
      ThreadLocal.withInitial(() -> cipher(Cipher.DECRYPT_MODE));

  /** Creates a mask with an AES key. */
  public DigestMask(byte @Nullable [] key) {
    this.key = key == null ? null : new SecretKeySpec(key, "AES");
  }

  public boolean isHiding() {
    return key != null;
  }

  /** Returns a CID with a hidden digest. */
  public Cid hide(Cid cid) {
    return key == null ? cid : apply(hiding.get(), cid);
  }

  public Cid reveal(Cid hidden) {
    return key == null ? hidden : apply(revealing.get(), hidden);
  }

  /** Returns the digest, or the half of a digest, that a {@link #key} begins with. */
  public byte[] reveal(byte[] hidden) {
    return key == null ? hidden : apply(revealing.get(), hidden);
  }

  private static Cid apply(Cipher cipher, Cid cid) {
    return new Cid(cid.codec(), Bytes.wrap(apply(cipher, cid.digest().unsafeArray())));
  }

  /**
   * Returns the form of a digest, or of its first half, in a key. A hidden digest is followed by a
   * zero, which distinguishes it from the digests in stores of earlier formats.
   */
  public byte[] key(byte[] digest) {
    return key == null ? digest : Arrays.copyOf(apply(hiding.get(), digest), digest.length + 1);
  }

  public byte[] key(Cid cid) {
    return key(cid.digest().unsafeArray());
  }

  private static byte[] apply(Cipher cipher, byte[] bytes) {
    try {
      return cipher.doFinal(bytes);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("a digest has whole blocks", e);
    }
  }

  @SuppressWarnings("InsecureCryptoUsage") // the blocks of a digest have no patterns to reveal
  private Cipher cipher(int mode) {
    try {
      Cipher cipher = Cipher.getInstance("AES/ECB/NoPadding");
      cipher.init(mode, key);
      return cipher;
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK has AES", e);
    }
  }
}
