package io.defradb.libp2p.protocol.gossipsub;

/** The degree to which a peer takes part in gossip, from least to most. */
public enum Standing {
  /** The peer is sent nothing, not even subscriptions, and its messages are ignored. */
  EXCLUDED,
  /** Only the host's and the peer's own messages pass between them, and none is forwarded. */
  DIRECT,
  /** Messages are also forwarded to and from the peer. */
  FULL
}
