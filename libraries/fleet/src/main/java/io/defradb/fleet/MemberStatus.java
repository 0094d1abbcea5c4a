package io.defradb.fleet;

import io.defradb.api.PublicApi;
import java.time.Instant;
import java.util.List;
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
 * @param findings why the member is lagging or its state is unknown, or what this hub finds wrong
 *     with it, a sentence each
 */
@PublicApi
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
    @Nullable MemberReport report,
    List<String> findings) {
  /** The summary of a member's state. The first constant that applies is reported. */
  public enum State {
    REVOKED,
    /** Two running nodes use the member's key. */
    CLONED,
    /** No hub has a connection to the member. */
    SILENT,
    /** The member cannot apply the description, has a problem, or has withheld or lost writes. */
    FAILING,
    /** A description, a change in either direction, or the member's report is overdue. */
    LAGGING,
    /** Nothing is overdue, withheld or lost, in either direction. */
    OK,
    /** No fault is known, but the member cannot report one: it is a listed peer. */
    UNKNOWN
  }

  /** Copies the collections. */
  public MemberStatus {
    labels = Map.copyOf(labels);
    findings = List.copyOf(findings);
  }
}
