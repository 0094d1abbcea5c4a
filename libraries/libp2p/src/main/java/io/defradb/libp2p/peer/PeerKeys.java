package io.defradb.libp2p.peer;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.crypto.PublicKey;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;

/**
 * Encodes and decodes public and private keys in libp2p's protobuf format. The message is {@code
 * PublicKey {1: Type, 2: Data}}, with both fields always present and in this order (peer id
 * specification, "Keys").
 */
public final class PeerKeys {
  static final int RSA = 0;
  static final int ED25519 = 1;
  static final int SECP256K1 = 2;
  static final int ECDSA = 3;

  /** Field numbers of the message. */
  static final int TYPE = 1;

  static final int DATA = 2;

  private PeerKeys() {}

  public static Bytes encode(PublicKey key) {
    return encode(key.type(), key.raw());
  }

  /** Encodes a private key in the same format. */
  public static Bytes encode(PrivateKey key) {
    return encode(key.type(), key.raw());
  }

  private static Bytes encode(KeyType type, Bytes data) {
    int number =
        switch (type) {
          case ED25519 -> ED25519;
          case SECP256K1 -> SECP256K1;
          case SECP256R1 ->
              throw new DefraException(
                  ErrorCode.INVALID_KEY, "peers cannot have a key of this type");
        };
    return new ProtobufWriter().varint(TYPE, number).bytes(DATA, data).toBytes();
  }

  /**
   * Decodes an Ed25519 or secp256k1 key, the types that DefraDB nodes use; {@link PeerKey} decodes
   * all types. Throws {@code INVALID_KEY} for other types and {@code PEER_FAULT} for a malformed
   * message.
   */
  public static PublicKey decode(Bytes message) {
    KeyMessage key = KeyMessage.decode(message);
    return PublicKey.of(key.supportedType(), key.data().unsafeArray());
  }

  /** Decodes a private key. Throws the same errors as {@link #decode}. */
  public static PrivateKey decodePrivate(Bytes message) {
    KeyMessage key = KeyMessage.decode(message);
    return PrivateKey.of(key.supportedType(), key.data().unsafeArray());
  }

  private record KeyMessage(long type, Bytes data) {
    static KeyMessage decode(Bytes message) {
      long type = -1;
      Bytes data = Bytes.EMPTY;
      var in = new ProtobufReader(message);
      while (in.next()) {
        switch (in.field()) {
          case TYPE -> type = in.varint();
          case DATA -> data = in.bytes();
          default -> {}
        }
      }
      return new KeyMessage(type, data);
    }

    KeyType supportedType() {
      if (type == ED25519) {
        return KeyType.ED25519;
      }
      if (type == SECP256K1) {
        return KeyType.SECP256K1;
      }
      throw new DefraException(
          ErrorCode.INVALID_KEY, "peer keys of this type are not supported", "Type", type);
    }
  }
}
