package io.defradb.fleet.signed;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A hub's statement that a peer is no longer a member. It is never withdrawn.
 *
 * @param did the identity whose commits are rejected; empty if the member had none
 * @param keepsCommits whether other members may still deliver these commits
 * @param time by the clock of the revoking hub; {@code null} in older records
 */
public record Revocation(PeerId peer, String did, boolean keepsCommits, @Nullable Instant time) {
  private static final Comparator<Revocation> PRECEDENCE =
      Comparator.comparing(Revocation::keepsCommits)
          .thenComparing(it -> !it.did.isEmpty())
          .thenComparing(Revocation::time, Comparator.nullsFirst(Comparator.reverseOrder()));

  /** Decodes a revocation. */
  public static Revocation decode(Bytes payload) {
    Fields fields = Fields.decode(payload);
    return new Revocation(
        fields.peer("peer"),
        fields.text("did"),
        fields.isSet("keepsCommits"),
        fields.has("time") ? fields.time("time") : null);
  }

  /**
   * Returns whether this revocation replaces another of the same peer. It does so if it alone keeps
   * the commits, or else if it alone names the identity, or else if it is the earlier one.
   */
  public boolean prevailsOver(Revocation other) {
    return PRECEDENCE.compare(this, other) > 0;
  }

  public Bytes encode() {
    return new Fields()
        .put("peer", peer)
        .put("did", did)
        .put("keepsCommits", keepsCommits)
        .put("time", time)
        .encode();
  }
}
