package io.defradb.replication.protocol.rpc;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * A gRPC client that makes unary calls to peers over libp2p streams. All calls to a peer share a
 * stream, which is opened by the first call and reopened after a failure. Thread-safe and
 * non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures complete the returned stage
public final class RpcClient {
  private final Host host;
  private final Map<PeerId, CompletableFuture<RpcConnection>> connections =
      new ConcurrentHashMap<>();

  public RpcClient(Host host) {
    this.host = host;
    host.listen(new DirectConnections());
  }

  /** Lets new calls use a direct connection instead of a relayed one, which will be closed soon. */
  private final class DirectConnections implements ConnectionListener {
    @Override
    public void connected(Connection connection) {
      if (!connection.remoteAddress().isRelayed()) {
        connections.computeIfPresent(
            connection.remotePeer(), (peer, open) -> isRelayed(open) ? null : open);
      }
    }
  }

  private static boolean isRelayed(CompletableFuture<RpcConnection> opening) {
    return opening.state() == Future.State.SUCCESS && opening.resultNow().isRelayed();
  }

  /**
   * Calls a method and returns the response. Fails with {@link RpcException}, PEER_TIMEOUT after
   * {@code limit} without progress on the connection, PEER_UNREACHABLE, PROTOCOL_NOT_SPOKEN,
   * PEER_CLOSED, or BUSY if too many calls are running.
   */
  public CompletionStage<Bytes> call(PeerId peer, String method, Bytes request, Duration limit) {
    return call(peer, method, request, limit, true);
  }

  /** Calls a method like {@link #call}, but progress does not extend the limit. */
  public CompletionStage<Bytes> callWithin(
      PeerId peer, String method, Bytes request, Duration limit) {
    return call(peer, method, request, limit, false);
  }

  private CompletionStage<Bytes> call(
      PeerId peer, String method, Bytes request, Duration limit, boolean isExtended) {
    var answer = new CompletableFuture<Bytes>();
    Duration longest = isExtended ? limit.plus(ProgressTimeout.EXTENSION_MAX) : limit;
    EventLoop.Timer timeout =
        ProgressTimeout.start(
            host.loop(),
            limit,
            () -> isExtended ? host.sinceProgress(peer) : Optional.empty(),
            () ->
                answer.completeExceptionally(
                    new DefraException(
                        ErrorCode.PEER_TIMEOUT, "the peer did not respond in time", "Peer", peer)));
    answer.whenComplete((reply, failure) -> timeout.cancel()); // the timer retains the response
    connection(peer)
        .whenComplete((connection, failure) -> {
          if (connection == null) {
            answer.completeExceptionally(failure);
          } else {
            connection.call(method, request, longest, answer);
          }
        });
    return answer;
  }

  private CompletableFuture<RpcConnection> connection(PeerId peer) {
    var opening = new CompletableFuture<RpcConnection>();
    CompletableFuture<RpcConnection> known = connections.putIfAbsent(peer, opening);
    if (known != null) {
      return known;
    }
    host.open(peer, List.of(RpcServer.PROTOCOL))
        .whenComplete((stream, failure) -> {
          if (stream == null) {
            connections.remove(peer, opening);
            opening.completeExceptionally(failure);
          } else {
            stream.execute(() -> start(peer, stream, opening));
          }
        });
    return opening;
  }

  private void start(PeerId peer, Stream stream, CompletableFuture<RpcConnection> opening) {
    var connection = new RpcConnection(stream, () -> connections.remove(peer, opening));
    stream.read(connection.engine);
    opening.complete(connection);
  }
}
