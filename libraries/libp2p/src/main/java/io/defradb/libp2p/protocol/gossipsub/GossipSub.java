package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.crypto.Signer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Implements topic-based publish/subscribe with the gossipsub protocol over the streams of a libp2p
 * host. It is the implementation of {@link PubSub}. Each side writes only on the stream that it
 * opened. It never writes on or closes the other one, because go-libp2p treats any activity there
 * as the end of the peer. All decisions are made on the host's event loop.
 */
public final class GossipSub implements PubSub, AutoCloseable {
  private static final int REOPENS_MAX = 6;

  /** Receive window for bursts of changes: the Go node drops what exceeds the window. */
  private static final int BURST_BYTES = 2 << 20;

  private static final Duration REOPEN_DELAY = Duration.ofMillis(500);

  /** Without messages or changes for so many heartbeats, the caches and backoffs have expired. */
  private static final int REST_AFTER_BEATS = 90;

  private static final Duration REST = Duration.ofSeconds(30);

  private final Host host;
  private final EventLoop loop;
  private final GossipSettings settings;
  private final MessageSigner signer;
  private final SeenMessages seen;
  private final GossipRouter router;
  private final LinkOutput output;
  private final Map<PeerId, GossipLink> links = new HashMap<>();
  private final Map<String, JoinedTopic> topics = new ConcurrentHashMap<>();
  private final GossipStats stats = new GossipStats();
  private int validations;
  private long idleBeats;
  private boolean isClosed;
  private EventLoop.@Nullable Timer heartbeat;

  /**
   * Registers the protocol with the host; create it before the host listens.
   *
   * @param key the host's own key
   * @param firstSeqno a number greater than any used with this key before, such as the clock in
   *     nanoseconds
   */
  public GossipSub(
      Host host, Signer key, long firstSeqno, RandomGenerator random, GossipSettings settings) {
    this.host = host;
    this.loop = host.loop();
    this.settings = settings;
    this.signer = new MessageSigner(key, firstSeqno);
    this.seen = new SeenMessages(settings.seenTtl(), settings.seenMax());
    var peerExchange = new PeerExchange(host, settings.dialsMax());
    this.output = new LinkOutput(links, host.peers(), peerExchange::meet, stats);
    this.router =
        new GossipRouter(host.id(), settings, seen, output, loop::nanoTime, random, stats);
    host.listen(new Connections());
    host.handle(GossipProtocol.ids(), this::accept);
    loop.execute(() -> scheduleBeat(settings.firstHeartbeat()));
  }

  /** A topic to which this host subscribes. */
  private final class JoinedTopic implements Subscription {
    private final String topic;
    private final Validator validator;
    private final MessageHandler handler;

    JoinedTopic(String topic, Validator validator, MessageHandler handler) {
      this.topic = topic;
      this.validator = validator;
      this.handler = handler;
    }

    @Override
    public String topic() {
      return topic;
    }

    @Override
    public void close() {
      synchronized (topics) { // so that joins and leaves reach the event loop in order
        if (topics.remove(topic, this)) {
          loop.execute(() -> decide(() -> router.leave(topic)));
        }
      }
    }
  }

  @Override
  public Subscription join(String topic, Validator validator, MessageHandler handler) {
    requireName(topic);
    var joined = new JoinedTopic(topic, validator, handler);
    synchronized (topics) {
      if (topics.putIfAbsent(topic, joined) != null) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT, "topic already exists", "Topic", topic);
      }
      loop.execute(() -> decide(() -> router.join(topic)));
    }
    return joined;
  }

  private static void requireName(String topic) {
    if (Bytes.utf8(topic).length() > TOPIC_BYTES_MAX) {
      throw new DefraException(ErrorCode.TOO_LARGE, "the topic name is too long");
    }
  }

  @Override
  public CompletionStage<Integer> publish(String topic, Bytes data, Predicate<PeerId> isMeant) {
    if (data.length() > DATA_BYTES_MAX) {
      return CompletableFuture.failedFuture(
          new DefraException(
              ErrorCode.TOO_LARGE, "message too large for a topic", "Length", data.length()));
    }
    SignedMessage message = signer.sign(topic, data);
    return ask(() -> {
      endRest();
      return router.publish(message, isMeant);
    });
  }

  @Override
  public CompletionStage<Set<PeerId>> peers(String topic) {
    return ask(() -> router.peers(topic));
  }

  /** Limits the gossip with each peer. {@code standings} is called on the host's event loop. */
  public void limit(Function<PeerId, Standing> standings) {
    loop.execute(() -> {
      router.limit(standings);
      output.exclude(peer -> standings.apply(peer) == Standing.EXCLUDED);
    });
  }

  /** Sends all subscriptions to a peer that may have been excluded until now. */
  public void include(PeerId peer) {
    loop.execute(() -> decide(() -> router.include(peer)));
  }

  @Override
  public CompletionStage<Map<String, Set<PeerId>>> subscribers(Collection<String> names) {
    return ask(() -> {
      Map<String, Set<PeerId>> found = new HashMap<>();
      for (String topic : names) {
        Set<PeerId> peers = router.peers(topic);
        if (!peers.isEmpty()) {
          found.put(topic, peers);
        }
      }
      return found;
    });
  }

  @Override
  public void subscribeAt(PeerId peer, Set<String> names) {
    names.forEach(GossipSub::requireName);
    Set<String> copy = Set.copyOf(names);
    loop.execute(() -> decide(() -> router.subscribeAt(peer, copy)));
  }

  public GossipStats stats() {
    return stats;
  }

  /** Returns a snapshot of the peers in the mesh of a subscribed topic. */
  public CompletionStage<Set<PeerId>> mesh(String topic) {
    return ask(() -> router.mesh(topic));
  }

  private <T> CompletionStage<T> ask(Supplier<T> question) {
    var answer = new CompletableFuture<T>();
    loop.execute(() -> {
      try {
        answer.complete(question.get());
        output.flush();
      } catch (DefraException e) {
        answer.completeExceptionally(e);
      }
    });
    return answer;
  }

  @Override
  public void listen(NewPeerListener listener) {
    output.listen(listener);
  }

  /** Unsubscribes from all topics and stops the protocol. */
  @Override
  public void close() {
    topics.values().forEach(JoinedTopic::close);
    GossipProtocol.ids().forEach(host::removeHandler);
    loop.execute(() -> {
      isClosed = true;
      if (heartbeat != null) {
        heartbeat.cancel();
      }
    });
  }

  /** Runs a decision of the router, then sends the resulting messages. */
  private void decide(Runnable decision) {
    endRest();
    decision.run();
    output.flush();
  }

  private void endRest() {
    if (idleBeats >= REST_AFTER_BEATS && heartbeat != null && !isClosed) {
      heartbeat.cancel();
      scheduleBeat(settings.heartbeat());
    }
    idleBeats = 0;
  }

  private void scheduleBeat(Duration delay) {
    heartbeat = loop.scheduleRecurring("The gossip heartbeat", delay, this::beat);
  }

  private void beat() {
    if (!isClosed) {
      router.heartbeat();
      output.flush();
      scheduleBeat(++idleBeats < REST_AFTER_BEATS ? settings.heartbeat() : REST);
    }
  }

  /** Tracks connections and opens a stream to every peer that supports the protocol. */
  private final class Connections implements ConnectionListener {
    @Override
    public void connected(Connection connection) {
      PeerId peer = connection.remotePeer();
      links
          .computeIfAbsent(peer, id -> new GossipLink(id, loop, settings.outboxBytesMax()))
          .connections()
          .add(connection);
    }

    @Override
    public void identified(Connection connection, Set<String> protocols) {
      GossipLink link = links.get(connection.remotePeer());
      if (link != null && GossipProtocol.isSpokenBy(protocols)) {
        decide(() -> talk(link, connection, GossipProtocol.MESHSUB_1_0));
      }
    }

    @Override
    public void disconnected(Connection connection) {
      GossipLink link = links.get(connection.remotePeer());
      if (link != null) {
        link.connections().remove(connection);
        if (link.connections().isEmpty()) {
          links.remove(link.peer());
          endRest();
          router.removePeer(link.peer());
        }
      }
    }
  }

  private void talk(GossipLink link, Connection connection, GossipProtocol protocol) {
    if (!link.isTalking()) {
      link.setTalking();
      router.addPeer(link.peer(), protocol, connection.isOutbound());
    }
    open(link);
  }

  private void open(GossipLink link) {
    if (!isClosed && !link.connections().isEmpty() && link.startsOpening()) {
      Connection connection = link.connections().iterator().next();
      connection
          .open(GossipProtocol.ids())
          .whenComplete((stream, failure) -> loop.run(() -> opened(link, stream)));
    }
  }

  private void opened(GossipLink link, @Nullable Stream stream) {
    GossipProtocol protocol = stream == null ? null : GossipProtocol.byId(stream.protocol());
    if (stream == null || protocol == null) {
      lost(link);
    } else if (links.get(link.peer()) != link) {
      stream.reset();
    } else {
      router.agreed(link.peer(), protocol);
      stream.read(new SilentReader(() -> loop.run(() -> streamLost(link, stream))));
      link.opened(stream);
    }
  }

  private void streamLost(GossipLink link, Stream stream) {
    if (link.isOutbound(stream)) {
      stream.reset();
      lost(link); // must come first, so that resent data is not written to the lost stream
      decide(() -> router.startAnew(link.peer()));
    }
  }

  private void lost(GossipLink link) {
    link.lost();
    if (link.failures() <= REOPENS_MAX && links.get(link.peer()) == link) {
      loop.schedule(REOPEN_DELAY.multipliedBy(1L << link.failures()), () -> open(link));
    }
  }

  /** Handles a stream that a peer opened. Called on its connection's event loop. */
  private void accept(Stream stream) {
    stream.growWindow(BURST_BYTES);
    stream.read(new GossipReader(stream, this::isWanted, this::received, stats));
    loop.execute(() -> {
      GossipLink link = links.get(stream.remotePeer());
      GossipProtocol protocol = GossipProtocol.byId(stream.protocol());
      if (link != null && protocol != null) {
        link.receivesOn(stream);
        decide(() -> talk(link, stream.connection(), protocol));
      }
    });
  }

  /** Returns whether a message is worth verifying. Thread-safe. */
  private boolean isWanted(SignedMessage message) {
    return topics.containsKey(message.topic()) && !seen.has(message.id());
  }

  private void received(Stream stream, Rpc rpc, Runnable done) {
    loop.execute(() -> {
      try {
        decide(() -> handle(stream.remotePeer(), rpc));
      } finally {
        done.run(); // otherwise reading from the peer would stay paused
      }
    });
  }

  private void handle(PeerId sender, Rpc rpc) {
    if (!router.hasPeer(sender)) {
      return;
    }
    router.received(sender, rpc);
    for (SignedMessage message : rpc.messages()) {
      JoinedTopic topic = topics.get(message.topic());
      if (topic != null && validations >= settings.validationsMax()) {
        stats.unheard.increment();
      } else if (topic != null && router.arrived(sender, message)) {
        validate(topic, sender, message);
      }
    }
  }

  private void validate(JoinedTopic topic, PeerId sender, SignedMessage message) {
    TopicMessage received = message.toTopicMessage(sender);
    validations++;
    judge(topic.validator, received)
        .whenComplete((verdict, failure) ->
            loop.run(() -> {
              validations--;
              if (failure == null && verdict == Verdict.ACCEPT) {
                decide(() -> router.accepted(sender, message));
                deliver(topic, received);
              }
            }));
  }

  private static CompletionStage<Verdict> judge(Validator validator, TopicMessage message) {
    try {
      return validator.validate(message);
    } catch (DefraException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void deliver(JoinedTopic topic, TopicMessage message) {
    if (topics.get(topic.topic) == topic) {
      stats.delivered.increment();
      topic.handler.received(message);
    }
  }
}
