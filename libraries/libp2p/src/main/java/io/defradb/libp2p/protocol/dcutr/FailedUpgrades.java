package io.defradb.libp2p.protocol.dcutr;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Applies a per-peer backoff after NAT hole punching (libp2p DCUtR) has failed to upgrade a relayed
 * connection to a direct one. The delay grows with each failure, up to an hour. Thread-safe.
 */
final class FailedUpgrades {
  private static final int PEERS_MAX = 512;
  private static final Backoff PAUSES =
      Backoff.of(
          Duration.ofSeconds(30),
          Duration.ofMinutes(2),
          Duration.ofMinutes(10),
          Duration.ofMinutes(30),
          Duration.ofHours(1));

  /**
   * The failed attempts to reach one peer.
   *
   * @param addresses where the peer was dialled the last time
   */
  private record Failures(int count, long lastNanos, Set<Multiaddr> addresses) {}

  private final SequencedMap<PeerId, Failures> failed = new LinkedHashMap<>();

  /** Returns whether the last attempt failed. */
  synchronized boolean hasFailed(PeerId peer) {
    return failed.containsKey(peer);
  }

  /**
   * Returns the time until the next attempt, zero = now. The delays are reset if the peer's
   * addresses have changed since the last failure.
   */
  synchronized Duration pause(PeerId peer, Set<Multiaddr> addresses, long nowNanos) {
    Failures last = failed.get(peer);
    if (last == null) {
      return Duration.ZERO;
    }
    int count = last.addresses.equals(addresses) ? last.count : 1;
    Duration pause = PAUSES.step(count - 1);
    long leftNanos = pause.toNanos() - (nowNanos - last.lastNanos);
    return Duration.ofNanos(Math.max(0, leftNanos));
  }

  synchronized void failed(PeerId peer, Set<Multiaddr> addresses, long nowNanos) {
    Failures last = failed.remove(peer);
    int count = last == null || !last.addresses.equals(addresses) ? 1 : last.count + 1;
    failed.put(peer, new Failures(count, nowNanos, Set.copyOf(addresses)));
    if (failed.size() > PEERS_MAX) {
      failed.pollFirstEntry();
    }
  }

  /** Forgets the failures of a peer to which there is a direct connection. */
  synchronized void connected(PeerId peer) {
    failed.remove(peer);
  }

  /** Forgets all failures, because this host is in another network. */
  synchronized void clear() {
    failed.clear();
  }
}
