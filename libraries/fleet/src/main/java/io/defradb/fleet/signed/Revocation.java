package io.defradb.fleet.signed;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;

/**
 * A hub's statement that a peer is no longer a member. It is never withdrawn.
 *
 * @param did the identity whose commits are rejected; empty if the member had none
 * @param keepsCommits whether other members may still deliver these commits. Of two revocations of
 *     a peer, the revocation that allows this prevails
 */
public record Revocation(PeerId peer, String did, boolean keepsCommits) {
  /** Decodes a revocation. */
  public static Revocation decode(Bytes payload) {
    Fields fields = Fields.decode(payload);
    return new Revocation(fields.peer("peer"), fields.text("did"), fields.isSet("keepsCommits"));
  }

  public Bytes encode() {
    return new Fields()
        .put("peer", peer)
        .put("did", did)
        .put("keepsCommits", keepsCommits)
        .encode();
  }
}
