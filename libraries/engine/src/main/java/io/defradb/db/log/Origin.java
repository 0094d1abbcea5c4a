package io.defradb.db.log;

/**
 * Identifies, in the node's change log, where a transaction's commits came from: a local write, a
 * peer, or records ingested from an external source.
 */
public sealed interface Origin {
  Origin LOCAL = new Local();

  /** Commits created on this node. */
  record Local() implements Origin {}

  /** Commits received from a peer. */
  record Remote(String peerId) implements Origin {}

  /** Commits created from records of an external source. */
  record Ingest(String sink) implements Origin {}
}
