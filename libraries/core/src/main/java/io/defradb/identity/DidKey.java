package io.defradb.identity;

import io.defradb.crypto.PublicKey;
import io.defradb.multiformats.Multibase;
import io.defradb.multiformats.Varint;
import java.util.Arrays;

/**
 * Derives the decentralized identifier ({@code did:key}) of a user or node from its public key. The
 * prefix is followed by {@code z} and the base58btc text of the key's multicodec and the key.
 * Unlike in most did:key texts, elliptic curve points are uncompressed.
 */
final class DidKey {
  private DidKey() {}

  static String of(PublicKey key) {
    byte[] raw = key.uncompressed();
    int codec =
        switch (key.type()) {
          case SECP256K1 -> 0xe7;
          case ED25519 -> 0xed;
          case SECP256R1 -> 0x1200;
        };
    byte[] prefix = Varint.encode(codec);
    byte[] bytes = Arrays.copyOf(prefix, prefix.length + raw.length);
    System.arraycopy(raw, 0, bytes, prefix.length, raw.length);
    return "did:key:" + Multibase.BASE58_BTC.encode(bytes);
  }
}
