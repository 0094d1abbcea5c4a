package io.defradb.libp2p.protocol.relay;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.Transport;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The libp2p transport that dials peers through circuit relays, at {@code
 * <relay>/p2p-circuit/p2p/<peer>}, and accepts connections that relays forward to this host.
 */
public final class RelayTransport implements Transport {
  static final String STOP_PROTOCOL = "/libp2p/circuit/relay/0.2.0/stop";
  private static final Duration MESSAGE_LIMIT = Duration.ofMinutes(1);

  /** Time in which only the known addresses of a relay are dialled. */
  private static final Duration KNOWN_FIRST = Duration.ofSeconds(2);

  private final NetworkHost host;

  private RelayTransport(NetworkHost host) {
    this.host = host;
  }

  /** Adds the transport to a host. Call it before the host listens. */
  public static void serve(NetworkHost host) {
    var transport = new RelayTransport(host);
    host.add(transport);
    host.handle(List.of(STOP_PROTOCOL), transport::accept);
  }

  @Override
  public boolean serves(Multiaddr address) {
    return address.isRelayed() && RelayedAddress.read(address).isPresent();
  }

  /** Throws {@code INVALID_ARGUMENT}: a reservation makes the host reachable through a relay. */
  @Override
  public Listener listen(Multiaddr address, Consumer<Pipe> accepted) {
    throw new DefraException(
        ErrorCode.INVALID_ARGUMENT,
        "cannot listen on the address of a relay; reserve a slot instead",
        "Address",
        address);
  }

  // Outbound connections.

  @Override
  public CompletionStage<Pipe> dial(Multiaddr address, Duration limit) {
    RelayedAddress route = RelayedAddress.read(address).orElseThrow();
    PeerId peer = route.peer();
    if (peer == null) {
      return CompletableFuture.failedStage(
          new DefraException(
              ErrorCode.INVALID_ARGUMENT,
              "the address does not name the peer behind the relay",
              "Address",
              address));
    }
    var dialled = new CompletableFuture<Pipe>();
    EventLoop.Timer timer =
        host.loop()
            .schedule(
                limit,
                () ->
                    dialled.completeExceptionally(
                        unreachable("the relay did not connect in time")));
    var _ = dialled.whenComplete((pipe, failure) -> timer.cancel());
    connect(route.relay())
        .thenCompose(RelayTransport::openHop)
        .whenComplete((stream, failure) -> {
          if (stream == null) {
            dialled.completeExceptionally(failure);
          } else {
            stream.execute(() -> request(stream, peer, limit, dialled));
          }
        });
    return dialled;
  }

  /**
   * Connects to a relay at its known addresses. Those in a route, which any peer may have reported,
   * are dialled if that fails or takes long.
   */
  private CompletionStage<Connection> connect(PeerAddresses relay) {
    EventLoop.Timer reported = host.loop().schedule(KNOWN_FIRST, () -> host.connectReported(relay));
    return host.connect(new PeerAddresses(relay.id(), List.of()))
        .handle((connection, failure) -> {
          reported.cancel();
          return connection == null
              ? host.connectReported(relay)
              : CompletableFuture.completedStage(connection);
        })
        .thenCompose(stage -> stage);
  }

  /** Opens a stream to a relay, which must not be behind another relay itself. */
  static CompletionStage<Stream> openHop(Connection relay) {
    return relay.remoteAddress().isRelayed()
        ? CompletableFuture.failedStage(unreachable("the relay itself is behind a relay"))
        : relay.open(List.of(RelayService.PROTOCOL));
  }

  private static void request(
      Stream stream, PeerId peer, Duration limit, CompletableFuture<Pipe> dialled) {
    CircuitHandshakeReader first = CircuitHandshakeReader.read(stream, limit);
    first
        .message()
        .thenApply(HopMessage::decode)
        .whenComplete((response, failure) -> {
          if (failure != null || response.status() != RelayStatus.OK) {
            stream.reset();
            dialled.completeExceptionally(refused(response, failure));
            return;
          }
          var pipe = new RelayedPipe(stream, response.limit());
          first.pass(pipe);
          if (!dialled.complete(pipe)) {
            pipe.close();
          }
        });
    stream.write(MessageReader.frame(HopMessage.connect(peer).encode()));
  }

  private static DefraException refused(
      @Nullable HopMessage response, @Nullable Throwable failure) {
    if (response == null) {
      return new DefraException(ErrorCode.PEER_UNREACHABLE, "the relay failed", failure);
    }
    return switch (response.status()) {
      case NO_RESERVATION -> unreachable("the peer has no reservation at the relay");
      case RESOURCE_LIMIT_EXCEEDED -> unreachable("the relay has too many connections of a peer");
      case PERMISSION_DENIED -> unreachable("the relay does not allow the connection");
      default -> unreachable("the relay cannot connect: " + response.status());
    };
  }

  private static DefraException unreachable(String why) {
    return new DefraException(ErrorCode.PEER_UNREACHABLE, why);
  }

  // Inbound connections.

  private void accept(Stream stream) {
    CircuitHandshakeReader first = CircuitHandshakeReader.read(stream, MESSAGE_LIMIT);
    first
        .message()
        .thenApply(StopMessage::decode)
        .whenComplete((request, failure) -> {
          if (failure != null) {
            refuse(stream, RelayStatus.MALFORMED_MESSAGE);
          } else if (request.type() != StopMessage.Type.CONNECT || request.peer() == null) {
            refuse(stream, RelayStatus.UNEXPECTED_MESSAGE);
          } else if (stream.connection().remoteAddress().isRelayed()) {
            refuse(stream, RelayStatus.PERMISSION_DENIED);
          } else {
            send(stream, StopMessage.status(RelayStatus.OK).encode());
            var pipe = new RelayedPipe(stream, request.limit());
            first.pass(pipe);
            host.accept(pipe);
          }
        });
  }

  private static void refuse(Stream stream, RelayStatus status) {
    send(stream, StopMessage.status(status).encode());
    stream.closeWrite();
    stream.connection().loop().schedule(MESSAGE_LIMIT, stream::reset);
  }

  private static void send(Stream stream, Bytes message) {
    stream.write(MessageReader.frame(message));
  }
}
