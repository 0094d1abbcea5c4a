package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * The libp2p publish/subscribe API: publishes messages to topics and subscribes to the messages
 * that other peers publish. Delivery is best effort and unordered; a message is delivered at most
 * once while its ID is remembered. Thread-safe and non-blocking.
 */
@PublicApi
public interface PubSub {
  /** Maximum size of a message's data in bytes. */
  int DATA_BYTES_MAX = 1_000_000;

  /** Maximum size of a topic name in UTF-8 bytes. */
  int TOPIC_BYTES_MAX = 512;

  /**
   * Subscribes to a topic and notifies the peers. Messages from other hosts are checked by {@code
   * validator}, then forwarded and passed to {@code handler}. Throws {@code INVALID_ARGUMENT} if
   * the topic is already subscribed and {@code TOO_LARGE} if its name is too long.
   */
  Subscription join(String topic, Validator validator, MessageHandler handler);

  /**
   * Subscribes to a topic without a validator: every message with a valid signature is accepted.
   */
  default Subscription join(String topic, MessageHandler handler) {
    return join(topic, Validator.ALL, handler);
  }

  /**
   * Sends a message to every connected subscriber of the topic; this host need not subscribe
   * itself. Returns the number of peers for which it was queued. Fails with {@code TOO_LARGE}.
   */
  default CompletionStage<Integer> publish(String topic, Bytes data) {
    return publish(topic, data, peer -> true);
  }

  /**
   * Sends a message to the selected subscribers only. It is not advertised to the others, but they
   * may receive it from peers. {@code isMeant} is called on the host's event loop.
   */
  CompletionStage<Integer> publish(String topic, Bytes data, Predicate<PeerId> isMeant);

  /** Returns a snapshot of the connected subscribers of the topic. */
  CompletionStage<Set<PeerId>> peers(String topic);

  /** Returns the connected subscribers of several topics, without the topics that have none. */
  default CompletionStage<Map<String, Set<PeerId>>> subscribers(Collection<String> topics) {
    CompletionStage<Map<String, Set<PeerId>>> all =
        CompletableFuture.completedFuture(new HashMap<>());
    for (String topic : topics) {
      all =
          all.thenCombine(
              peers(topic),
              (found, peers) -> {
                if (!peers.isEmpty()) {
                  found.put(topic, peers);
                }
                return found;
              });
    }
    return all;
  }

  /**
   * Tells one connected peer, and no other, that this host is interested in exactly these further
   * topics, until it disconnects. The topics are not joined, so the peer has to deliver their news
   * by another protocol. By default it does nothing.
   */
  default void subscribeAt(PeerId peer, Set<String> topics) {}

  /** Registers a listener for new peers, called on the host's event loop. */
  void listen(NewPeerListener listener);

  /** A subscription of this host to a topic. */
  interface Subscription extends AutoCloseable {
    String topic();

    /** Unsubscribes. Idempotent. */
    @Override
    void close();
  }

  /** Receives the initial subscriptions of each new peer: those that it had before it connected. */
  @FunctionalInterface
  interface NewPeerListener {
    void arrived(PeerId peer, Set<String> topics);
  }
}
