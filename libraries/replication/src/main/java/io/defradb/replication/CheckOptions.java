package io.defradb.replication;

/**
 * Says what a check of a collection does with the differences that it finds.
 *
 * @param listedMax maximum number of documents that the report names
 */
public record CheckOptions(Mode mode, int listedMax) {

  /** The ordinals are sent to peers. */
  public enum Mode {
    /** Ends as soon as the list is full, so the counts can be too low. */
    LIST,
    /** Counts all differences. */
    COUNT,
    /** Also transfers what a node lacks, except for the changes that a replicator retries. */
    HEAL,
    /** Also transfers everything that a node lacks. */
    REPAIR
  }
}
