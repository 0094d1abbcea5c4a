package io.defradb.libp2p.protocol.relay;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.AddressOrigin;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes and renews this host's reservations at libp2p circuit relays, so that peers can reach it
 * through them, and announces the relayed addresses. A reservation is renewed before it expires and
 * made again after a lost connection. The state is used on the host's event loop only.
 */
public final class RelayReservations implements AutoCloseable {
  /** Maximum number of relays. */
  public static final int RELAYS_MAX = 8;

  private static final Logger LOG = Loggers.get("net");
  private static final int ADDRESSES_PER_RELAY_MAX = 8;

  /** Parts that follow the address of a relay: its ID, the circuit and the ID of this host. */
  private static final int FURTHER_PARTS = 3;

  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(30);
  private static final long SECONDS_MIN = 40;
  private static final long SECONDS_MAX = 2 * 60 * 60;
  private static final List<Duration> PAUSES =
      List.of(
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30),
          Duration.ofSeconds(60));

  private final NetworkHost host;
  private final InstantSource clock;
  private final Map<PeerId, Slot> slots = new LinkedHashMap<>();
  private volatile List<RelayState> states = List.of();
  private boolean isClosed;

  /**
   * The state of the reservation at one relay.
   *
   * @param addresses where peers reach this host through the relay; empty = no reservation
   * @param error why there is no reservation, {@code null} = there is one, or none was tried
   */
  @PublicApi
  public record RelayState(PeerId relay, List<Multiaddr> addresses, @Nullable String error) {}

  private static final class Slot {
    private final PeerAddresses relay;
    private List<Multiaddr> addresses = List.of();
    private @Nullable String error;
    private boolean isRequesting;
    private int failures;
    private EventLoop.@Nullable Timer timer;

    Slot(PeerAddresses relay) {
      this.relay = relay;
    }
  }

  private RelayReservations(NetworkHost host, InstantSource clock) {
    this.host = host;
    this.clock = clock;
  }

  /** Creates the reservations of a host, which has none yet. */
  public static RelayReservations of(NetworkHost host, InstantSource clock) {
    var reservations = new RelayReservations(host, clock);
    host.listen(reservations.new Connections());
    host.keepConnected(reservations.slots::containsKey);
    return reservations;
  }

  /**
   * Connects to a relay and keeps a reservation there, unless there are {@link #RELAYS_MAX}
   * already. Thread-safe.
   */
  public void add(PeerAddresses relay) {
    host.loop()
        .execute(() -> {
          boolean isNew = !slots.containsKey(relay.id()) && !relay.id().equals(host.id());
          if (isNew && slots.size() < RELAYS_MAX && !isClosed) {
            var slot = new Slot(relay);
            slots.put(relay.id(), slot);
            request(slot);
          }
        });
  }

  /** Gives up the reservation at a relay. Thread-safe. */
  public void remove(PeerId relay) {
    host.loop()
        .execute(() -> {
          Slot slot = slots.remove(relay);
          if (slot != null) {
            cancel(slot);
            announce();
          }
        });
  }

  /** Returns the relays and their reservations. Thread-safe. */
  public List<RelayState> states() {
    return states;
  }

  private final class Connections implements ConnectionListener {
    @Override
    public void disconnected(Connection connection) {
      PeerId relay = connection.remotePeer();
      Slot slot = slots.get(relay);
      boolean isConnected =
          host.connections().stream()
              .filter(open -> !open.remoteAddress().isRelayed())
              .anyMatch(open -> open.remotePeer().equals(relay));
      if (slot != null && !isConnected && !slot.addresses.isEmpty()) {
        lost(slot, "the connection to the relay was lost");
      }
    }
  }

  private void request(Slot slot) {
    cancel(slot);
    if (isClosed || slot.isRequesting || slots.get(slot.relay.id()) != slot) {
      return;
    }
    slot.isRequesting = true;
    CompletableFuture.completedFuture(slot.relay) // so that any exception leads to a retry
        .thenCompose(host::connect)
        .thenCompose(RelayTransport::openHop)
        .whenComplete((stream, failure) -> {
          if (stream == null) {
            host.loop().execute(() -> responded(slot, null, null, failure));
          } else {
            stream.execute(() -> send(slot, stream));
          }
        });
  }

  private void send(Slot slot, Stream stream) {
    CircuitHandshakeReader.read(stream, REQUEST_LIMIT)
        .message()
        .thenApply(HopMessage::decode)
        .whenComplete((response, failure) -> {
          stream.reset();
          host.loop().execute(() -> responded(slot, stream.connection(), response, failure));
        });
    stream.write(MessageReader.frame(HopMessage.RESERVE.encode()));
  }

  private void responded(
      Slot slot,
      @Nullable Connection relay,
      @Nullable HopMessage response,
      @Nullable Throwable failure) {
    slot.isRequesting = false;
    if (slots.get(slot.relay.id()) != slot) {
      return; // removed meanwhile
    }
    Reservation reservation = response == null ? null : response.reservation();
    if (relay == null || response == null) {
      lost(slot, reason(failure));
    } else if (response.status() != RelayStatus.OK || reservation == null) {
      lost(slot, "the relay rejected the reservation: " + response.status());
    } else if (!relay.isOpen()) {
      lost(slot, "the connection to the relay was lost");
    } else {
      reserved(slot, relay, reservation);
    }
  }

  private static String reason(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    boolean isNoRelay =
        cause instanceof DefraException known && known.code() == ErrorCode.PROTOCOL_NOT_SPOKEN;
    return isNoRelay ? "the peer is not a relay" : String.valueOf(message(cause));
  }

  private static @Nullable String message(@Nullable Throwable cause) {
    return cause == null ? null : cause.getMessage();
  }

  private void reserved(Slot slot, Connection relay, Reservation reservation) {
    if (slot.addresses.isEmpty()) {
      LOG.atInfo().addKeyValue("PeerID", slot.relay.id()).log("Reachable through a relay");
    }
    slot.addresses = addresses(slot, relay, reservation);
    slot.error = null;
    slot.failures = 0;
    cancel(slot); // a retry is planned if the relay disconnected during the request
    slot.timer = host.loop().schedule(renewal(reservation), () -> request(slot));
    announce();
  }

  /**
   * Returns the time until the renewal: three quarters of the reservation. The relay's clock may
   * differ, so it is never very short or long.
   */
  private Duration renewal(Reservation reservation) {
    long left = reservation.expiry() - clock.instant().getEpochSecond();
    return Duration.ofSeconds(Math.clamp(left, SECONDS_MIN, SECONDS_MAX) * 3 / 4);
  }

  /** Returns the address that works for this host first, then those that the relay reports. */
  private static List<Multiaddr> addresses(Slot slot, Connection relay, Reservation reservation) {
    PeerId id = slot.relay.id();
    Set<Multiaddr> at = new LinkedHashSet<>();
    if (relay.isOutbound()) {
      at.add(relay.remoteAddress());
    }
    at.addAll(slot.relay.addresses());
    at.addAll(
        new PeerAddresses(id, reservation.addresses())
            .toldFrom(relay.remoteAddress().reach())
            .addresses());
    return at.stream()
        .filter(address -> !address.isRelayed() && !address.has(AddressProtocol.DNSADDR))
        .filter(address -> address.parts().size() + FURTHER_PARTS <= Multiaddr.PARTS_MAX)
        .limit(ADDRESSES_PER_RELAY_MAX)
        .map(address -> RelayedAddress.through(id, address))
        .toList();
  }

  private void lost(Slot slot, String why) {
    if (isClosed) {
      return;
    }
    if (slot.failures == 0) { // log the first failure only
      LOG.atWarn()
          .addKeyValue("PeerID", slot.relay.id())
          .addKeyValue("Error", why)
          .log("Cannot be reached through a relay");
    }
    slot.addresses = List.of();
    slot.error = why;
    Duration pause = PAUSES.get(Math.min(slot.failures++, PAUSES.size() - 1));
    cancel(slot);
    slot.timer = host.loop().schedule(pause, () -> request(slot));
    announce();
  }

  private static void cancel(Slot slot) {
    Optional.ofNullable(slot.timer).ifPresent(EventLoop.Timer::cancel);
    slot.timer = null;
  }

  private void announce() {
    states =
        slots.values().stream()
            .map(slot -> new RelayState(slot.relay.id(), slot.addresses, slot.error))
            .toList();
    host.announce(
        AddressOrigin.RELAYED,
        slots.values().stream().flatMap(slot -> slot.addresses.stream()).toList());
  }

  /** Stops renewing. The relays end the reservations when the host disconnects. */
  @Override
  public void close() {
    host.loop()
        .execute(() -> {
          isClosed = true;
          slots.values().forEach(RelayReservations::cancel);
        });
  }
}
