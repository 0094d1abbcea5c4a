package io.defradb.multiformats;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * An IPFS content identifier (CID), which names a block by its SHA2-256 hash. Version 1 has the
 * bytes {@code 01 <codec> 12 20 <32 bytes>}. Its text is {@code b} and lower-case base32 without
 * padding. Ordered by text, where {@code 2} to {@code 7} come before {@code a}.
 */
@PublicApi
public record Cid(int codec, Bytes digest) implements Comparable<Cid> {
  /** The codec of blocks. */
  public static final int DAG_CBOR = 0x71;

  /** The codec of DocID preimages and schema version IDs. */
  public static final int RAW = 0x55;

  /**
   * Marks a CID of version 0, {@code 12 20 <32 bytes>}, which has no codec. Links can contain such
   * CIDs, but DefraDB creates none.
   */
  public static final int VERSION_0 = 0;

  /** The length of a SHA2-256 hash. */
  public static final int DIGEST_BYTES = 32;

  public Cid {
    if (digest.length() != DIGEST_BYTES) {
      throw new DefraException(
          ErrorCode.INVALID_CID, "invalid cid: digest length", "Length", digest.length());
    }
  }

  /** Hashes {@code bytes} and returns their CID. */
  public static Cid of(int codec, byte[] bytes) {
    return new Cid(codec, Bytes.wrap(Sha256.hash(bytes)));
  }

  /** Parses the binary form. Throws {@code INVALID_CID}, also for hashes other than SHA2-256. */
  public static Cid fromBytes(byte[] bytes) {
    return CidCodec.parse(bytes);
  }

  /** Parses the text form. Throws {@code INVALID_CID}. */
  public static Cid fromText(String text) {
    return CidCodec.parse(text);
  }

  /** Returns the hash with its type and length: {@code 12 20 <32 bytes>}. */
  public Bytes multihash() {
    return Bytes.wrap(new Cid(VERSION_0, digest).toBytes());
  }

  public byte[] toBytes() {
    return CidCodec.toBytes(this);
  }

  @Override
  public int compareTo(Cid other) {
    return CidCodec.compareText(this, other);
  }

  /** Written out, because the generated method is slow until the JVM has compiled it. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Cid that && codec == that.codec && digest.equals(that.digest);
  }

  /** Uses four bytes only, because the digest is a hash already. */
  @Override
  public int hashCode() {
    byte[] bytes = digest.unsafeArray();
    return bytes[0] << 24 ^ bytes[1] << 16 ^ bytes[DIGEST_BYTES - 2] << 8 ^ bytes[DIGEST_BYTES - 1];
  }

  /** Returns the text form. */
  @Override
  public String toString() {
    return CidCodec.toText(this);
  }
}
