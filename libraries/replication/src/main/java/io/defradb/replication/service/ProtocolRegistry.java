package io.defradb.replication.service;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.Bitswap;
import io.defradb.libp2p.protocol.bitswap.BitswapSettings;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.Gate;
import io.defradb.replication.gate.reader.ContributedCommits;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.rpc.RpcServer;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Serves all protocols of a node's replication and fleet. It applies the limits, the check and the
 * codec of each {@link Protocol} before its server sees a request. It holds each response until the
 * database is synced, so a power failure takes back no position, commit or acknowledgement that a
 * peer has received. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every failure resets its stream
public final class ProtocolRegistry {
  /** Describes bitswap. Its implementation in libp2p decodes the messages and queues the wants. */
  private static final Protocol<BlockSource, Bytes> BITSWAP =
      new Protocol<>(
          Protocol.Transport.STREAM,
          Bitswap.PROTOCOLS,
          new Protocol.Limits(Bitswap.MESSAGE_BYTES_MAX, BitswapSettings.DEFAULT.readsMax(), 0),
          message -> message,
          Check.BLOCKS);

  private final Host host;
  private final Gate gate;
  private final RequestReplyTopics topics;
  private final Map<String, RpcServer.Handler> calls = new ConcurrentHashMap<>();
  private final List<Protocol<?, ?>> served = new CopyOnWriteArrayList<>();

  /** Creates a registry without protocols; create it before the host listens. */
  public ProtocolRegistry(Host host, Gate gate, RequestReplyTopics topics) {
    this.host = host;
    this.gate = gate;
    this.topics = topics;
  }

  /** Returns a reader for a server whose caller has no access of its own yet, as in a hello. */
  public ContributedCommits contributed() {
    return new ContributedCommits(gate);
  }

  /** Returns the descriptors of the protocols that are served. */
  public List<Protocol<?, ?>> protocols() {
    return List.copyOf(served);
  }

  /** Starts to serve a protocol of requests and responses. */
  public <C, Q> void serve(ProtocolServer.OfRequests<C, Q> server) {
    Protocol<C, Q> protocol = server.protocol();
    var slots = add(protocol);
    RpcServer.Handler handler =
        (peer, request) -> slots.run(peer, null, caller -> response(server, caller, request));
    String id = protocol.ids().getFirst();
    switch (protocol.transport()) {
      case MESSAGE -> host.handle(protocol.ids(), stream -> respond(server, slots, stream));
      case CALL -> {
        calls.put(id, handler);
        if (calls.size() == 1) {
          RpcServer.register(host, calls);
        }
      }
      case TOPIC -> topics.join(id, message -> handler.respond(message.sender(), message.data()));
      case SEALED_TOPIC ->
          topics.join(id, message -> handler.respond(message.author(), message.data()));
      case STREAM -> throw new IllegalArgumentException(id + " needs a server of streams");
    }
  }

  /** Starts to serve a protocol whose server handles whole streams. */
  public <C> void serve(ProtocolServer.OfStreams<C, ?> server) {
    var slots = add(server.protocol());
    host.handle(
        server.protocol().ids(),
        stream -> slots.run(stream, caller -> server.serve(caller, stream)));
  }

  /** Starts to serve bitswap. {@code observer} may watch the checked source of blocks. */
  public Bitswap serveBitswap(UnaryOperator<BlockSource> observer) {
    served.add(BITSWAP);
    BlockSource checked =
        (peer, cids, bytesMax) ->
            BITSWAP.check().entry().enter(gate, peer, null).read(peer, cids, bytesMax);
    return new Bitswap(host, observer.apply(checked), BitswapSettings.DEFAULT);
  }

  private <C> Slots<C> add(Protocol<C, ?> protocol) {
    served.add(protocol);
    Protocol.Limits limits = protocol.limits();
    return new Slots<>(
        gate, protocol.check(), new FairShareLimiter<>(limits.openMax(), limits.fairShare()));
  }

  private <C, Q> CompletionStage<Bytes> response(
      ProtocolServer.OfRequests<C, Q> server, C caller, Bytes request) {
    return server
        .respond(caller, server.protocol().decode(request))
        .thenCompose(response -> gate.database().whenSynced().thenApply(synced -> response));
  }

  private <C, Q> void respond(
      ProtocolServer.OfRequests<C, Q> server, Slots<C> slots, Stream stream) {
    Protocol<C, Q> protocol = server.protocol();
    slots
        .run(
            stream,
            caller ->
                stream
                    .readToEnd(protocol.limits().requestBytesMax(), protocol.limits().timeout())
                    .thenCompose(request -> response(server, caller, request))
                    .whenComplete((response, failure) -> {
                      if (failure != null) {
                        server.failed(caller, failure);
                      }
                    })
                    .thenApply(response -> Map.entry(caller, response)))
        .thenAccept(result -> {
          CompletionStage<Void> taken = stream.write(result.getValue());
          stream.closeWrite();
          server.sent(result.getKey(), result.getValue(), taken);
        });
  }

  /** Admits the requests of one protocol, and counts those that are open. */
  private record Slots<C>(Gate gate, Check<C> check, FairShareLimiter<PeerId> limiter) {
    <T> CompletionStage<T> run(Stream stream, Function<C, CompletionStage<T>> task) {
      return run(stream.remotePeer(), stream.connection(), task)
          .whenComplete((result, failure) -> {
            if (failure != null) {
              stream.reset();
            }
          });
    }

    <T> CompletionStage<T> run(
        PeerId peer, @Nullable Connection connection, Function<C, CompletionStage<T>> task) {
      if (!limiter.tryAcquire(peer)) {
        return CompletableFuture.failedFuture(
            new DefraException(ErrorCode.BUSY, "too many open requests"));
      }
      return CompletableFuture.completedFuture(check)
          .thenCompose(required -> task.apply(required.entry().enter(gate, peer, connection)))
          .whenComplete((result, failure) -> limiter.release(peer));
    }
  }
}
