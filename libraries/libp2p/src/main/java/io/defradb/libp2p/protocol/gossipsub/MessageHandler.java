package io.defradb.libp2p.protocol.gossipsub;

/** A subscriber's callback that receives the validated messages of a libp2p pubsub topic. */
@FunctionalInterface
public interface MessageHandler {
  /** Handles a message. Called on the host's event loop; must not block. */
  void received(TopicMessage message);
}
