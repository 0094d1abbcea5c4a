package io.defradb.replication.service;

import io.defradb.identity.Identity;
import org.jspecify.annotations.Nullable;

/**
 * The settings that decide whether a node proves its identity to peers and exchanges document
 * encryption keys with them.
 *
 * @param identity the node's identity; {@code null} = none
 * @param provesIdentity whether peers that request it get a proof of the identity
 * @param hasKeyExchange whether the node requests keys of encrypted documents, and sends them to
 *     peers that may read
 */
public record PeerPolicy(
    @Nullable Identity identity, boolean provesIdentity, boolean hasKeyExchange) {

  /** Returns the identity that peers may learn; {@code null} = none. */
  @Nullable Identity provenIdentity() {
    return provesIdentity ? identity : null;
  }

  /** Returns the node's DID; empty if it has none. */
  String did() {
    return identity == null ? "" : identity.did();
  }
}
