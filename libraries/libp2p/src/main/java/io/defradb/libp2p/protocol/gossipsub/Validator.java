package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.api.PublicApi;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An application's callback that accepts or rejects each message of a gossipsub topic before it is
 * forwarded to peers and delivered to subscribers.
 */
@FunctionalInterface
@PublicApi
public interface Validator {
  /** Accepts every message. */
  Validator ALL = message -> CompletableFuture.completedFuture(Verdict.ACCEPT);

  /**
   * Validates a message. Called on the host's event loop; must not block. The stage may complete on
   * any thread, and a failure counts as {@link Verdict#REJECT}. At most {@link
   * GossipSettings#validationsMax} validations run at a time; further messages are dropped.
   */
  CompletionStage<Verdict> validate(TopicMessage message);
}
