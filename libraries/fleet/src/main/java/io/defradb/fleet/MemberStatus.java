package io.defradb.fleet;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member.
 *
 * @param group the hub group that serves the member
 * @param hub the name of the hub that had the last contact; empty if no hub had any
 * @param lastContact by the clock of that hub; now while the member is connected
 * @param certificateExpiry {@code null} for a hub or a listed peer, which do not expire
 * @param report the last report; {@code null} if the member has never reported
 */
public record MemberStatus(
    String name,
    String peerId,
    String role,
    Map<String, String> labels,
    String group,
    State state,
    String hub,
    @Nullable Instant lastContact,
    @Nullable Instant certificateExpiry,
    @Nullable MemberReport report) {
  /** The summary of a member's state. The first constant that applies is reported. */
  public enum State {
    REVOKED,
    /** Two running nodes use the member's key. */
    CLONED,
    /** No hub has a connection to the member. */
    SILENT,
    /** The member cannot apply the description, or its replication has a problem. */
    FAILING,
    /** The member has an older description, or a change that has waited for over a minute. */
    LAGGING,
    OK
  }

  /** Copies the map. */
  public MemberStatus {
    labels = Map.copyOf(labels);
  }
}
