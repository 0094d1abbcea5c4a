package io.defradb.libp2p.peer;

import io.defradb.api.PublicApi;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PublicKey;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.util.Optional;

/**
 * The ID of a libp2p peer: the multihash of its public key. A key of at most {@value
 * #INLINE_BYTES_MAX} bytes is embedded without hashing, so an Ed25519 ID contains its key (peer id
 * specification). Ordered by unsigned bytes.
 */
@PublicApi
public record PeerId(Bytes bytes) implements Comparable<PeerId> {
  private static final int INLINE_BYTES_MAX = 42;
  private static final byte IDENTITY = 0x00;
  private static final byte SHA2_256 = 0x12;
  private static final int DIGEST_BYTES = 32;

  /** Throws {@code INVALID_ARGUMENT} if the bytes are not a valid peer ID. */
  public PeerId {
    boolean isValid =
        bytes.length() > 2
            && bytes.unsignedAt(1) == bytes.length() - 2
            && ((bytes.unsignedAt(0) == IDENTITY && bytes.length() - 2 <= INLINE_BYTES_MAX)
                || (bytes.unsignedAt(0) == SHA2_256 && bytes.length() - 2 == DIGEST_BYTES));
    if (!isValid) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "failed to parse peer ID");
    }
  }

  /** Returns the ID of the peer with this key. */
  public static PeerId of(PublicKey key) {
    return ofKeyMessage(PeerKeys.encode(key));
  }

  /** Returns the ID of the peer whose key, of any type, is in this {@code PublicKey} message. */
  public static PeerId ofKeyMessage(Bytes message) {
    boolean isInline = message.length() <= INLINE_BYTES_MAX;
    byte[] hash = isInline ? message.unsafeArray() : Sha256.hash(message.unsafeArray());
    byte[] bytes = new byte[2 + hash.length];
    bytes[0] = isInline ? IDENTITY : SHA2_256;
    bytes[1] = (byte) hash.length;
    System.arraycopy(hash, 0, bytes, 2, hash.length);
    return new PeerId(Bytes.wrap(bytes));
  }

  /**
   * Parses base58, or a CID of codec libp2p-key in any multibase. Throws {@code INVALID_ARGUMENT}.
   */
  public static PeerId parse(String text) {
    Multiaddr address;
    try {
      address = Multiaddr.parse("/p2p/" + text);
    } catch (DefraException e) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "failed to parse peer ID", "PeerID", text);
    }
    return new PeerId(address.last().value());
  }

  /**
   * Returns the key embedded in the ID; empty if the ID is a hash or the key type is not supported.
   */
  public Optional<PublicKey> publicKey() {
    if (bytes.unsignedAt(0) != IDENTITY) {
      return Optional.empty();
    }
    try {
      PublicKey key = PeerKeys.decode(bytes.slice(2, bytes.length()));
      return key.type() == KeyType.SECP256R1 ? Optional.empty() : Optional.of(key);
    } catch (DefraException e) {
      return Optional.empty();
    }
  }

  /** Returns {@code address/p2p/<this id>}. */
  public Multiaddr in(Multiaddr address) {
    return address.with(AddressProtocol.P2P, bytes);
  }

  @Override
  public int compareTo(PeerId other) {
    return bytes.compareTo(other.bytes);
  }

  /** Returns the ID in base58. */
  @Override
  public String toString() {
    return new Multiaddr.Part(AddressProtocol.P2P, bytes).valueText();
  }
}
