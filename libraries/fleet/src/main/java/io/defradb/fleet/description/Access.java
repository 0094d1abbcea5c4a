package io.defradb.fleet.description;

import io.defradb.replication.FlowSettings.Pacing;
import java.util.Optional;

/**
 * The rights and flows of one member for one collection. Filters are JSON, with the member's labels
 * filled in.
 *
 * @param up the filter of the documents that the member sends to its hub; empty if it sends none
 * @param down the filter of the documents that its hub sends to the member without a request
 * @param readable the filter of the documents that the member may obtain from any peer
 * @param mayWrite whether the member's commits are accepted
 */
public record Access(
    Optional<String> up,
    Optional<String> down,
    Optional<String> readable,
    boolean mayWrite,
    Pacing upPacing,
    Pacing downPacing) {
  /** Allows nothing. */
  public static final Access NONE =
      new Access(
          Optional.empty(), Optional.empty(), Optional.empty(), false, Pacing.NONE, Pacing.NONE);
}
