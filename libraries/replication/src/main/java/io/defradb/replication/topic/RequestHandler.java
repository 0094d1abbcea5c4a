package io.defradb.replication.topic;

import io.defradb.libp2p.protocol.gossipsub.TopicMessage;
import io.defradb.multiformats.Bytes;
import java.util.concurrent.CompletionStage;

/**
 * A callback that handles a peer's request on a libp2p pub/sub topic, such as a request for
 * encryption keys or a commit announcement, and returns the response.
 */
@FunctionalInterface
public interface RequestHandler {
  /**
   * Handles a request. Called on the host's event loop; must not block. The result is sent to the
   * peer that delivered the message; a failure is sent as its text.
   */
  CompletionStage<Bytes> respond(TopicMessage message);
}
