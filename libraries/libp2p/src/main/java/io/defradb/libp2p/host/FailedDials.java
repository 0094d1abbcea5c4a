package io.defradb.libp2p.host;

import io.defradb.error.DefraException;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Applies a backoff to peer addresses that a libp2p host failed to dial, so that repeated failures
 * delay the next dial. After the nth failure in a row the delay is 5 s + n² s, at most 5 minutes.
 * For local and private addresses, where a dial is cheap and a restart short, it is n² tenths of a
 * second, at most 5 s. Used on the host's event loop only.
 */
final class FailedDials {
  private static final int ADDRESSES_MAX = 4096;
  private static final Backoff PUBLIC =
      Backoff.growing(n -> Duration.ofSeconds(5 + (long) n * n), Duration.ofMinutes(5));
  private static final Backoff LOCAL =
      Backoff.growing(n -> Duration.ofMillis(100L * n * n), Duration.ofSeconds(5));

  private record Failed(int count, long untilNanos, DefraException cause) {}

  private final SequencedMap<Multiaddr, Failed> failed = new LinkedHashMap<>();

  /**
   * Returns the address to use with the other methods. It includes the ID of a peer behind a relay,
   * because all peers there have the same address without it.
   */
  static Multiaddr target(PeerId peer, Multiaddr address) {
    return address.isRelayed() ? peer.in(address) : address;
  }

  boolean isDue(Multiaddr address, long nowNanos) {
    Failed last = failed.get(address);
    return last == null || last.untilNanos - nowNanos <= 0;
  }

  /** Returns whether the last dial to the address failed. */
  boolean hasFailed(Multiaddr address) {
    return failed.containsKey(address);
  }

  /** Returns why the last dial to the address failed, empty if it did not. */
  Optional<DefraException> failure(Multiaddr address) {
    return Optional.ofNullable(failed.get(address)).map(Failed::cause);
  }

  void failed(Multiaddr address, long nowNanos, DefraException cause) {
    Failed last = failed.remove(address);
    int count = last == null ? 1 : Math.min(last.count + 1, 1000);
    Duration delay = (address.reach() == AddressReach.PUBLIC ? PUBLIC : LOCAL).step(count - 1);
    failed.put(address, new Failed(count, nowNanos + delay.toNanos(), cause));
    if (failed.size() > ADDRESSES_MAX) {
      failed.pollFirstEntry();
    }
  }

  void reached(Multiaddr address) {
    failed.remove(address);
  }
}
