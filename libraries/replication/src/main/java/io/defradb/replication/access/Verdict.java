package io.defradb.replication.access;

/** The decision whether a peer may obtain a block. */
enum Verdict {
  YES,
  NO,
  /** The decision depends on the peer's identity. */
  IDENTITY_REQUIRED
}
