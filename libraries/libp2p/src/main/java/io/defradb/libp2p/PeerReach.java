package io.defradb.libp2p;

import io.defradb.api.PublicApi;
import io.defradb.crypto.PrivateKey;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.autonat.AddressCheckService;
import io.defradb.libp2p.protocol.autonat.CheckDialler;
import io.defradb.libp2p.protocol.autonat.DialBackService;
import io.defradb.libp2p.protocol.autonat.Reachability;
import io.defradb.libp2p.protocol.dcutr.HolePunching;
import io.defradb.libp2p.protocol.identify.ObservedAddresses;
import io.defradb.libp2p.protocol.relay.RelayFinder;
import io.defradb.libp2p.protocol.relay.RelayLimits;
import io.defradb.libp2p.protocol.relay.RelayReservations;
import io.defradb.libp2p.protocol.relay.RelayReservations.RelayState;
import io.defradb.libp2p.protocol.relay.RelayService;
import io.defradb.libp2p.protocol.relay.RelayTransport;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs NAT traversal for a libp2p host: AutoNAT, circuit relay and hole punching. The host learns
 * its addresses in other networks, is reachable through relays, and replaces relayed connections by
 * direct ones. Thread-safe.
 */
@PublicApi
public final class PeerReach implements AutoCloseable {
  /** Pause between checks whether this machine has got other addresses. */
  private static final String REFRESH = "Refreshing the listen addresses";

  private static final Duration REFRESH_PAUSE = Duration.ofSeconds(15);

  private final NetworkHost host;
  private final Settings settings;
  private final RelayReservations reservations;
  private final RelayFinder finder;
  private final Reachability reachability;
  private final @Nullable HolePunching holePunching;
  private volatile boolean isClosed;

  /**
   * The protocols that a host uses to be reachable.
   *
   * @param relays relays through which this host is reachable in any case, at most {@link
   *     RelayReservations#RELAYS_MAX}; if peers cannot dial it, it uses connected relays, too
   * @param isRelay whether this host relays between other peers, within {@link RelayLimits#DEFAULT}
   * @param hasHolePunching whether relayed connections are replaced by direct ones
   */
  public record Settings(List<PeerAddresses> relays, boolean isRelay, boolean hasHolePunching) {
    public static final Settings DEFAULT = new Settings(List.of(), false, true);

    /** Throws {@code INVALID_CONFIG} if there are too many relays. */
    public Settings {
      relays = merged(relays);
      if (relays.size() > RelayReservations.RELAYS_MAX) {
        throw new DefraException(
            ErrorCode.INVALID_CONFIG,
            "too many relays are configured",
            "Relays",
            relays.size(),
            "Max",
            RelayReservations.RELAYS_MAX);
      }
    }

    /** Joins the addresses of a relay that is named several times. */
    private static List<PeerAddresses> merged(List<PeerAddresses> relays) {
      Map<PeerId, PeerAddresses> byId = new LinkedHashMap<>();
      relays.forEach(relay -> byId.merge(relay.id(), relay, PeerAddresses::and));
      return List.copyOf(byId.values());
    }
  }

  private PeerReach(
      NetworkHost host,
      Settings settings,
      RelayReservations reservations,
      RelayFinder finder,
      Reachability reachability,
      @Nullable HolePunching holePunching) {
    this.host = host;
    this.settings = settings;
    this.reservations = reservations;
    this.finder = finder;
    this.reachability = reachability;
    this.holePunching = holePunching;
  }

  /**
   * Registers the protocols with a host that does not listen yet, and that serves identify.
   *
   * @param key the host's own key
   */
  public static PeerReach serve(
      NetworkHost host, PrivateKey key, Settings settings, InstantSource clock) {
    RelayTransport.serve(host);
    if (settings.isRelay()) {
      RelayService.serve(host, key, RelayLimits.DEFAULT, clock);
    }
    var random = new SecureRandom();
    CheckDialler dialler = CheckDialler.of(host, random);
    DialBackService.serve(host, dialler);
    AddressCheckService.serve(host, dialler);
    ObservedAddresses observed = ObservedAddresses.of(host);
    RelayReservations reservations = RelayReservations.of(host, clock);
    RelayFinder finder = RelayFinder.of(host, reservations);
    Reachability reachability =
        Reachability.watch(
            host,
            observed,
            random,
            state -> finder.setNeeded(state == Reachability.State.UNREACHABLE));
    HolePunching holePunching =
        settings.hasHolePunching() ? HolePunching.serve(host, observed) : null;
    return new PeerReach(host, settings, reservations, finder, reachability, holePunching);
  }

  /**
   * Starts to reserve slots at the configured relays and to watch the addresses of this machine.
   * Call it once the host listens.
   */
  public void start() {
    settings.relays().forEach(reservations::add);
    host.loop().scheduleRecurring(REFRESH, Duration.ZERO, this::refreshAddresses);
  }

  private void refreshAddresses() {
    if (!isClosed) {
      host.refreshAddresses();
      host.loop().scheduleRecurring(REFRESH, REFRESH_PAUSE, this::refreshAddresses);
    }
  }

  /** Returns whether peers in other networks can dial this host. */
  public Reachability.State reachability() {
    return reachability.state();
  }

  /** Returns the addresses at which peers in other networks have dialled this host. */
  public List<Multiaddr> reachableAddresses() {
    return reachability.reachable();
  }

  /** Returns the relays that this host uses or tries to use. */
  public List<RelayState> relays() {
    return reservations.states();
  }

  /** Returns the open connections. */
  public Collection<Connection> connections() {
    return host.connections();
  }

  /**
   * Returns whether a direct connection to a connected peer was tried in vain, so that it stays
   * relayed.
   */
  public boolean isOnlyRelayed(PeerId peer) {
    return holePunching != null && holePunching.hasFailed(peer);
  }

  @Override
  public void close() {
    isClosed = true;
    reachability.close();
    finder.close();
    reservations.close();
  }
}
