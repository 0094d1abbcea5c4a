package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.api.PublicApi;

/** A subscriber's callback that receives the validated messages of a libp2p pubsub topic. */
@FunctionalInterface
@PublicApi
public interface MessageHandler {
  /** Handles a message. Called on the host's event loop; must not block. */
  void received(TopicMessage message);
}
