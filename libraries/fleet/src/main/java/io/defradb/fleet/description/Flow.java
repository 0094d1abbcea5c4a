package io.defradb.fleet.description;

import io.defradb.replication.FlowSettings.Pacing;

/** The documents of one collection that travel in one direction for the members of one role. */
public record Flow(
    String role, String collection, Kind kind, FilterTemplate filter, Pacing pacing) {
  /** The direction and the trigger of a flow. */
  public enum Kind {
    /** The member sends the documents to its hub. */
    UP,
    /** The hub sends the documents to the member. */
    DOWN,
    /** The member receives the documents that it has read or written. */
    USED
  }
}
