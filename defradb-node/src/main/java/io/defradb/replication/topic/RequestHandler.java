package io.defradb.replication.topic;

import io.defradb.libp2p.protocol.gossipsub.TopicMessage;
import io.defradb.multiformats.Bytes;
import java.util.concurrent.CompletionStage;

/** Handles a request that a peer has published on a pub/sub topic, and returns the response. */
@FunctionalInterface
public interface RequestHandler {
  /**
   * Handles a request. Called on the host's event loop; must not block. The result is sent to the
   * peer that delivered the message; a failure is sent as its text.
   */
  CompletionStage<Bytes> answer(TopicMessage message);
}
