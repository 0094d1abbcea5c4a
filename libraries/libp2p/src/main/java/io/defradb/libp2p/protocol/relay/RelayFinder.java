package io.defradb.libp2p.protocol.relay;

import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.relay.RelayReservations.RelayState;
import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds circuit relays among the connected libp2p peers and makes reservations at them while this
 * host is not publicly reachable (AutoRelay). Relays that the operator configured count, too,
 * unless they fail. The state is used on the host's event loop only.
 */
public final class RelayFinder implements AutoCloseable {
  private static final int RELAYS_WANTED = 2;
  private static final Duration CHECK_PAUSE = Duration.ofSeconds(30);

  private final NetworkHost host;
  private final RelayReservations reservations;
  private final Set<PeerId> found = new HashSet<>();

  /** Relays that refused or failed; they are tried again when no other is left. */
  private final Set<PeerId> failed = new HashSet<>();

  private boolean isNeeded;
  private EventLoop.@Nullable Timer timer;

  private RelayFinder(NetworkHost host, RelayReservations reservations) {
    this.host = host;
    this.reservations = reservations;
  }

  /** Creates a finder, which does nothing until relays are needed. */
  public static RelayFinder of(NetworkHost host, RelayReservations reservations) {
    var finder = new RelayFinder(host, reservations);
    host.listen(finder.new Peers());
    return finder;
  }

  /** Sets whether relays are needed. Call it on the host's event loop. */
  public void setNeeded(boolean isSo) {
    if (isNeeded == isSo) {
      return;
    }
    isNeeded = isSo;
    if (isSo) {
      check();
    } else {
      stop();
      found.forEach(reservations::remove);
      found.clear();
      failed.clear();
    }
  }

  private void stop() {
    if (timer != null) {
      timer.cancel();
    }
  }

  private final class Peers implements ConnectionListener {
    @Override
    public void identified(Connection connection, Set<String> protocols) {
      if (isNeeded && protocols.contains(RelayService.PROTOCOL)) {
        fill();
      }
    }
  }

  private void check() {
    for (RelayState state : reservations.states()) {
      if (state.error() != null && found.remove(state.relay())) {
        reservations.remove(state.relay());
        failed.add(state.relay());
      }
    }
    fill();
    timer = host.loop().scheduleRecurring("Finding relays", CHECK_PAUSE, this::check);
  }

  private void fill() {
    List<PeerId> candidates =
        host.connections().stream()
            .filter(open -> open.protocols().contains(RelayService.PROTOCOL))
            .filter(open -> !open.remoteAddress().isRelayed())
            .map(Connection::remotePeer)
            .distinct()
            .toList();
    if (failed.containsAll(candidates)) {
      failed.clear();
    }
    Set<PeerId> used = new HashSet<>(found);
    reservations.states().forEach(state -> used.add(state.relay()));
    used.removeAll(failed);
    long configuredFailures =
        reservations.states().stream()
            .filter(state -> state.error() != null && !found.contains(state.relay()))
            .filter(state -> used.contains(state.relay()))
            .count();
    for (PeerId peer : candidates) {
      if (used.size() - configuredFailures < RELAYS_WANTED
          && !failed.contains(peer)
          && used.add(peer)) {
        found.add(peer);
        reservations.add(new PeerAddresses(peer, host.peers().addresses(peer)));
      }
    }
  }

  @Override
  public void close() {
    host.loop()
        .execute(() -> {
          isNeeded = false;
          stop();
        });
  }
}
