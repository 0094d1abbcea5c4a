package io.defradb.node;

/** The relation of a peer's node to a protected document, or to the node that has it. */
enum PeerRole {
  OWNER,
  EDITOR,
  READER,
  /** Owns the node, which gives no access to its documents. */
  ADMINISTRATOR,
  STRANGER,
  /** Proves no identity. */
  NOBODY;

  boolean mayRead() {
    return mayUpdate() || this == READER;
  }

  boolean mayUpdate() {
    return this == OWNER || this == EDITOR;
  }
}
