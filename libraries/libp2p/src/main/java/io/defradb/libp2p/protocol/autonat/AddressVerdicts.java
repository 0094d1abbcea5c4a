package io.defradb.libp2p.protocol.autonat;

import io.defradb.libp2p.address.Multiaddr;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records the AutoNAT dial-back results for each address of this libp2p host, and decides whether
 * the address is reachable and when to check it again. One success is enough to be reachable; a
 * failure, which can have other causes, first has to outweigh earlier successes. Not thread-safe.
 */
final class AddressVerdicts {
  /** Equal results after which an address is checked rarely. */
  private static final int CERTAIN = 3;

  private static final int ADDRESSES_MAX = 64;
  private static final Duration UNCERTAIN_PAUSE = Duration.ofSeconds(30);
  private static final Duration CERTAIN_PAUSE = Duration.ofMinutes(15);

  /**
   * The state of one address.
   *
   * @param certainty number of results that confirm the state, less those that do not
   */
  private record Verdict(boolean isReachable, int certainty, long dueNanos) {}

  private final Map<Multiaddr, Verdict> verdicts = new LinkedHashMap<>();

  void count(Multiaddr address, boolean isReached, long nowNanos) {
    Verdict last = verdicts.remove(address);
    boolean isReachable = isReached;
    int certainty = 1;
    if (last != null && last.isReachable == isReached) {
      certainty = Math.min(CERTAIN, last.certainty + 1);
    } else if (last != null && last.isReachable && last.certainty > 0) {
      isReachable = true;
      certainty = last.certainty - 1;
    }
    Duration pause = certainty < CERTAIN ? UNCERTAIN_PAUSE : CERTAIN_PAUSE;
    verdicts.put(address, new Verdict(isReachable, certainty, nowNanos + pause.toNanos()));
    if (verdicts.size() > ADDRESSES_MAX) {
      var oldest = verdicts.keySet().iterator();
      oldest.next();
      oldest.remove();
    }
  }

  /** Discards the results of an address, so that it is checked again. */
  void forget(Multiaddr address) {
    verdicts.remove(address);
  }

  boolean isReachable(Multiaddr address) {
    Verdict verdict = verdicts.get(address);
    return verdict != null && verdict.isReachable;
  }

  boolean isUnreachable(Multiaddr address) {
    Verdict verdict = verdicts.get(address);
    return verdict != null && !verdict.isReachable;
  }

  /** Returns those of the addresses that are to be checked now: unknown ones first. */
  List<Multiaddr> due(List<Multiaddr> addresses, long nowNanos) {
    return addresses.stream()
        .filter(address -> untilDue(address, nowNanos) <= 0)
        .sorted(Comparator.comparing(verdicts::containsKey)) // stable
        .toList();
  }

  /** Returns the time until one of the addresses is to be checked. */
  Duration pause(List<Multiaddr> addresses, long nowNanos) {
    long nanos =
        addresses.stream()
            .map(address -> untilDue(address, nowNanos))
            .min(Long::compare)
            .orElse(UNCERTAIN_PAUSE.toNanos());
    return Duration.ofNanos(Math.max(0, nanos));
  }

  private long untilDue(Multiaddr address, long nowNanos) {
    Verdict verdict = verdicts.get(address);
    return verdict == null ? 0 : verdict.dueNanos - nowNanos;
  }
}
