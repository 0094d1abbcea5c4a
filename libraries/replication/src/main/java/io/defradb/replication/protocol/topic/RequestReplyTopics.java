package io.defradb.replication.protocol.topic;

import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.PubSub;
import io.defradb.libp2p.protocol.gossipsub.TopicMessage;
import io.defradb.libp2p.protocol.gossipsub.Validator;
import io.defradb.multiformats.Bytes;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Implements request and response messaging between peers over libp2p pub/sub topics, for document
 * sync, encryption key exchange and commit announcements. Every subscriber of such a topic also
 * subscribes to its own response topic. A response is sent to the peer that delivered the request,
 * so only directly connected peers can respond. Thread-safe and non-blocking.
 */
public final class RequestReplyTopics implements AutoCloseable {
  private static final String RESPONSE = "/_response";
  private static final int REQUESTS_MAX = 10_000;

  /** Requests of peers that are handled concurrently; further ones are dropped. */
  private static final int ANSWERING_MAX = 1024;

  private static final long ANSWERING_BYTES_MAX = 32 << 20;

  private final PubSub pubSub;
  private final PeerId self;
  private final Executor workers;
  private final Map<String, List<PubSub.Subscription>> joined = new HashMap<>();
  private final Map<String, Set<Request>> requests = new HashMap<>();
  private final AtomicInteger responding = new AtomicInteger();
  private final AtomicLong respondingBytes = new AtomicLong();
  private final LongAdder unanswered = new LongAdder();

  /** Creates the service. {@code workers} sign the messages to send. */
  public RequestReplyTopics(PubSub pubSub, PeerId self, Executor workers) {
    this.pubSub = pubSub;
    this.self = self;
    this.workers = workers;
  }

  /** Receives the responses to one request. Called on the host's event loop; must not block. */
  public interface Listener {
    void answered(PeerId peer, Bytes data);

    /** Called when a peer could not handle the request. By default other peers are awaited. */
    default void failed(PeerId peer, String error) {}
  }

  /** An open request, which receives responses until it is closed. */
  public final class Request implements AutoCloseable {
    private final String id;
    private final Listener listener;

    private Request(String id, Listener listener) {
      this.id = id;
      this.listener = listener;
    }

    @Override
    public void close() {
      synchronized (requests) {
        Set<Request> same = requests.get(id);
        if (same != null && same.remove(this) && same.isEmpty()) {
          requests.remove(id);
        }
      }
    }
  }

  /** Subscribes to a topic and handles its requests. Idempotent. */
  public void join(String topic, RequestHandler handler) {
    synchronized (joined) {
      joined.computeIfAbsent(
          topic,
          _ ->
              List.of(
                  pubSub.join(topic, Validator.ALL, message -> respond(message, handler)),
                  pubSub.join(responses(topic, self), Validator.ALL, this::received)));
    }
  }

  /** Subscribes to a topic whose messages need no response. Idempotent. */
  void subscribe(String topic, RequestHandler handler) {
    synchronized (joined) {
      joined.computeIfAbsent(
          topic,
          _ -> List.of(pubSub.join(topic, Validator.ALL, message -> handle(message, handler))));
    }
  }

  /** Unsubscribes from a topic. Idempotent. */
  public void leave(String topic) {
    synchronized (joined) {
      List<PubSub.Subscription> subscriptions = joined.remove(topic);
      if (subscriptions != null) {
        subscriptions.forEach(PubSub.Subscription::close);
      }
    }
  }

  /**
   * Sends a request on a topic that was joined. Requests with equal data share their responses.
   * Throws {@code BUSY} if too many are open.
   */
  public Request request(String topic, Bytes data, Listener listener) {
    return request(topic, data, listener, peer -> true);
  }

  /** Sends a request to the selected peers only. */
  public Request request(
      String topic, Bytes data, Listener listener, Predicate<PeerId> isRecipient) {
    var request = new Request(TopicResponse.id(data), listener);
    synchronized (requests) {
      if (requests.size() >= REQUESTS_MAX) {
        throw new DefraException(ErrorCode.BUSY, "too many open requests", "Max", REQUESTS_MAX);
      }
      requests.computeIfAbsent(request.id, id -> new HashSet<>()).add(request);
    }
    publish(topic, data, isRecipient);
    return request;
  }

  /**
   * Publishes a message and returns the number of peers for which it was queued. Without
   * subscribers it is not even signed.
   */
  public CompletionStage<Integer> publish(String topic, Bytes data) {
    return publish(topic, data, peer -> true);
  }

  /** Publishes a message to the selected peers only, which forward it to others. */
  CompletionStage<Integer> publish(String topic, Bytes data, Predicate<PeerId> isRecipient) {
    return pubSub
        .peers(topic)
        .thenCompose(peers ->
            peers.stream().noneMatch(isRecipient)
                ? CompletableFuture.completedFuture(0)
                : CompletableFuture.supplyAsync(
                        () -> pubSub.publish(topic, data, isRecipient), workers)
                    .thenCompose(sent -> sent));
  }

  /** See {@link PubSub#subscribers}. */
  CompletionStage<Map<String, Set<PeerId>>> subscribers(Collection<String> topics) {
    return pubSub.subscribers(topics);
  }

  /** Returns the number of requests dropped because too many were being handled. */
  public long unanswered() {
    return unanswered.sum();
  }

  private static String responses(String topic, PeerId requester) {
    return topic + "/" + requester + RESPONSE;
  }

  private void respond(TopicMessage message, RequestHandler handler) {
    handle(message, handler)
        .ifPresent(
            result -> result.whenComplete((data, failure) -> respond(message, data, failure)));
  }

  private void respond(TopicMessage message, Bytes data, @Nullable Throwable failure) {
    String id = TopicResponse.id(message.data());
    var response =
        failure == null
            ? new TopicResponse(id, "", data)
            : new TopicResponse(id, text(failure), Bytes.EMPTY);
    publish(
        responses(message.topic(), message.sender()), response.encode(), message.sender()::equals);
  }

  /** Passes a message to its handler. Returns empty if too many are being handled. */
  private Optional<CompletionStage<Bytes>> handle(TopicMessage message, RequestHandler handler) {
    int bytes = message.data().length();
    int count = responding.incrementAndGet();
    long countBytes = respondingBytes.addAndGet(bytes);
    if (count > ANSWERING_MAX || countBytes > ANSWERING_BYTES_MAX) {
      unanswered.increment();
      answered(bytes);
      return Optional.empty();
    }
    return Optional.of(data(message, handler).whenComplete((data, failure) -> answered(bytes)));
  }

  private void answered(int bytes) {
    responding.decrementAndGet();
    respondingBytes.addAndGet(-bytes);
  }

  /**
   * Runs a handler and converts its exceptions, so that a malformed message, for example, does not
   * affect the host's event loop.
   */
  private static CompletionStage<Bytes> data(TopicMessage message, RequestHandler handler) {
    try {
      return handler.respond(message);
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  private static String text(Throwable failure) {
    return Causes.of(failure) instanceof DefraException known
        ? known.getMessage()
        : "internal error";
  }

  private void received(TopicMessage message) {
    TopicResponse response;
    try {
      response = TopicResponse.decode(message.data());
    } catch (DefraException malformed) {
      return;
    }
    List<Request> matching;
    synchronized (requests) {
      matching = List.copyOf(requests.getOrDefault(response.id(), Set.of()));
    }
    for (Request request : matching) {
      if (response.error().isEmpty()) {
        request.listener.answered(message.sender(), response.data());
      } else {
        request.listener.failed(message.sender(), response.error());
      }
    }
  }

  /** Unsubscribes from all topics. */
  @Override
  public void close() {
    synchronized (joined) {
      List.copyOf(joined.keySet()).forEach(this::leave);
    }
  }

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
}
