package io.defradb.libp2p.protocol.relay;

import io.defradb.crypto.Signer;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The server of libp2p circuit relay v2: grants reservations to peers that cannot be dialled
 * directly and forwards other peers' connections to them, within limits. The state is used on the
 * host's event loop only.
 */
public final class RelayService implements AutoCloseable {
  public static final String PROTOCOL = "/libp2p/circuit/relay/0.2.0/hop";
  private static final Duration REQUEST_LIMIT = Duration.ofMinutes(1);
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(30);

  private final NetworkHost host;
  private final Signer key;
  private final RelayLimits limits;
  private final InstantSource clock;
  private final ReservationTable reservations;
  private final Map<PeerId, Integer> circuits = new HashMap<>();

  private RelayService(NetworkHost host, Signer key, RelayLimits limits, InstantSource clock) {
    this.host = host;
    this.key = key;
    this.limits = limits;
    this.clock = clock;
    this.reservations = new ReservationTable(limits);
  }

  /**
   * Starts the service.
   *
   * @param key the host's own key
   */
  public static RelayService serve(
      NetworkHost host, Signer key, RelayLimits limits, InstantSource clock) {
    var service = new RelayService(host, key, limits, clock);
    host.listen(service.new Connections());
    host.keepConnected(peer -> service.reservations.has(peer, host.loop().nanoTime()));
    host.handle(List.of(PROTOCOL), service::opened);
    return service;
  }

  /** Ends the reservations of peers that have disconnected. */
  private final class Connections implements ConnectionListener {
    @Override
    public void disconnected(Connection connection) {
      if (direct(connection.remotePeer()).isEmpty()) {
        reservations.remove(connection.remotePeer());
      }
    }
  }

  /** Returns the newest direct connection to a peer; older ones may have been lost. */
  private Optional<Connection> direct(PeerId peer) {
    return host.connections().stream()
        .filter(open -> open.remotePeer().equals(peer) && open.isOpen())
        .filter(open -> !open.remoteAddress().isRelayed())
        .reduce((older, newer) -> newer);
  }

  private void opened(Stream stream) {
    CircuitHandshakeReader first = CircuitHandshakeReader.read(stream, REQUEST_LIMIT);
    first
        .message()
        .thenApply(HopMessage::decode)
        .whenComplete((request, failure) ->
            host.loop()
                .execute(() -> {
                  if (failure != null) {
                    respond(stream, HopMessage.status(RelayStatus.MALFORMED_MESSAGE));
                  } else {
                    handle(stream, first, request);
                  }
                }));
  }

  private void handle(Stream stream, CircuitHandshakeReader first, HopMessage request) {
    PeerId target = request.peer();
    if (stream.connection().remoteAddress().isRelayed()) {
      respond(stream, HopMessage.status(RelayStatus.PERMISSION_DENIED));
    } else if (request.type() == HopMessage.Type.RESERVE) {
      respond(stream, reserve(stream.connection()));
    } else if (request.type() == HopMessage.Type.CONNECT && target != null) {
      connect(stream, first, target);
    } else {
      respond(stream, HopMessage.status(RelayStatus.UNEXPECTED_MESSAGE));
    }
  }

  /** Sends the last message of a stream. */
  private static void respond(Stream stream, HopMessage response) {
    stream.write(MessageReader.frame(response.encode()));
    stream.closeWrite();
    stream.connection().loop().schedule(REQUEST_LIMIT, stream::reset);
  }

  private HopMessage reserve(Connection connection) {
    PeerId peer = connection.remotePeer();
    Bytes network = connection.remoteAddress().sourceNetwork();
    if (!reservations.reserve(peer, network, host.loop().nanoTime())) {
      return HopMessage.status(RelayStatus.RESERVATION_REFUSED);
    }
    long expiry = clock.instant().plus(limits.reservationTime()).getEpochSecond();
    Bytes voucher = new Voucher(host.id(), peer, expiry).seal(key).encode();
    return HopMessage.accepted(
        new Reservation(expiry, addressesFor(connection), voucher), limits.circuit());
  }

  /** Returns this host's addresses as far as they are meaningful to the peer and to others. */
  private List<Multiaddr> addressesFor(Connection connection) {
    AddressReach reach = connection.remoteAddress().reach();
    return host.addresses().stream()
        .filter(address -> !address.isRelayed() && address.reach().compareTo(reach) >= 0)
        .limit(Reservation.ADDRESSES_MAX)
        .map(host.id()::in)
        .toList();
  }

  private void connect(Stream source, CircuitHandshakeReader first, PeerId target) {
    PeerId peer = source.remotePeer();
    Optional<Connection> connection =
        reservations.has(target, host.loop().nanoTime()) ? direct(target) : Optional.empty();
    if (connection.isEmpty() || peer.equals(target)) {
      respond(source, HopMessage.status(RelayStatus.NO_RESERVATION));
      return;
    }
    if (isFull(peer) || isFull(target)) {
      respond(source, HopMessage.status(RelayStatus.RESOURCE_LIMIT_EXCEEDED));
      return;
    }
    circuits.merge(peer, 1, Integer::sum);
    circuits.merge(target, 1, Integer::sum);
    Runnable onEnd = () -> host.loop().execute(() -> ended(peer, target));
    connection
        .get()
        .open(List.of(RelayTransport.STOP_PROTOCOL))
        .whenComplete((stop, failure) -> {
          if (stop == null) {
            failed(source, null, onEnd);
          } else {
            stop.execute(() -> forward(source, first, stop, onEnd));
          }
        });
  }

  private boolean isFull(PeerId peer) {
    return circuits.getOrDefault(peer, 0) >= limits.circuitsPerPeerMax();
  }

  private void ended(PeerId peer, PeerId target) {
    for (PeerId each : List.of(peer, target)) {
      circuits.computeIfPresent(each, (_, count) -> count == 1 ? null : count - 1);
    }
  }

  private static void failed(Stream source, @Nullable Stream stop, Runnable onEnd) {
    if (stop != null) {
      stop.reset();
    }
    respond(source, HopMessage.status(RelayStatus.CONNECTION_FAILED));
    onEnd.run();
  }

  /** Asks the target to accept the connection. Runs on the event loop of the target. */
  private void forward(Stream source, CircuitHandshakeReader first, Stream stop, Runnable onEnd) {
    CircuitHandshakeReader response = CircuitHandshakeReader.read(stop, CONNECT_LIMIT);
    response
        .message()
        .thenApply(StopMessage::decode)
        .whenComplete((status, failure) -> {
          if (failure != null || status.status() != RelayStatus.OK) {
            failed(source, stop, onEnd);
            return;
          }
          var circuit = new Circuit(source, stop, limits.circuit(), onEnd);
          circuit.start(host.loop());
          Bytes accepted = HopMessage.accepted(null, limits.circuit()).encode();
          source.write(MessageReader.frame(accepted));
          response.pass(circuit.fromOther());
          source.execute(() -> first.pass(circuit.fromOne()));
        });
    stop.write(
        MessageReader.frame(StopMessage.connect(source.remotePeer(), limits.circuit()).encode()));
  }

  @Override
  public void close() {
    host.removeHandler(PROTOCOL);
  }
}
