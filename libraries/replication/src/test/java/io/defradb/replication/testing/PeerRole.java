package io.defradb.replication.testing;

/** The relation of a peer's node to a protected document, or to the node that has it. */
public enum PeerRole {
  OWNER,
  EDITOR,
  READER,
  /** Owns the node, which gives no access to its documents. */
  ADMINISTRATOR,
  STRANGER,
  /** Proves no identity. */
  NOBODY;

  public boolean mayRead() {
    return mayUpdate() || this == READER;
  }

  public boolean mayUpdate() {
    return this == OWNER || this == EDITOR;
  }
}
