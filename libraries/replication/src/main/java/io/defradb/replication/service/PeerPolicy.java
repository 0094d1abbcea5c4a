package io.defradb.replication.service;

import io.defradb.identity.Identity;
import io.defradb.libp2p.peer.PeerId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings that decide whether a node proves its identity to peers and exchanges document
 * encryption keys with them.
 *
 * @param identity the node's identity; {@code null} = none
 * @param provesIdentity whether peers that request it get a proof of the identity
 * @param hasKeyExchange whether the node requests keys of encrypted documents, and sends them to
 *     peers that may read
 * @param rightsAcceptedFrom the peers whose owners and relationships are accepted outside a fleet
 */
public record PeerPolicy(
    @Nullable Identity identity,
    boolean provesIdentity,
    boolean hasKeyExchange,
    Set<PeerId> rightsAcceptedFrom) {
  public PeerPolicy {
    rightsAcceptedFrom = Set.copyOf(rightsAcceptedFrom);
  }

  /** Creates a policy that accepts no rights outside a fleet. */
  public PeerPolicy(@Nullable Identity identity, boolean provesIdentity, boolean hasKeyExchange) {
    this(identity, provesIdentity, hasKeyExchange, Set.of());
  }

  /** Returns the identity that peers may learn; {@code null} = none. */
  @Nullable Identity provenIdentity() {
    return provesIdentity ? identity : null;
  }

  /** Returns the node's DID; empty if it has none. */
  String did() {
    return identity == null ? "" : identity.did();
  }
}
