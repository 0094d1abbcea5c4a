package io.defradb.identity;

import io.defradb.api.PublicApi;
import io.defradb.crypto.PublicKey;

/**
 * Identifies a user or node by a public key and its decentralized identifier (DID), without the
 * private key.
 */
@PublicApi
public record PublicIdentity(PublicKey publicKey, String did) {

  public static PublicIdentity of(PublicKey publicKey) {
    return new PublicIdentity(publicKey, DidKey.of(publicKey));
  }
}
