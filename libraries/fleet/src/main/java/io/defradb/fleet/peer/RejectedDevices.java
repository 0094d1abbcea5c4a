package io.defradb.fleet.peer;

import io.defradb.cache.LruMap;
import io.defradb.fleet.hub.Roster;
import io.defradb.fleet.signed.Member;
import io.defradb.libp2p.peer.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The devices that this hub has rejected since its start, because it knows them only by the
 * certificate of a revoked hub. That hub's key may be stolen, so an operator decides on them.
 * Thread-safe.
 */
public final class RejectedDevices {
  private static final int COUNT_MAX = 4096;

  private final Map<PeerId, Attempt> attempts = new LruMap<>(COUNT_MAX);

  /**
   * The last attempt of a device to connect.
   *
   * @param claimed the device as its certificate describes it
   */
  public record Attempt(Member claimed, Instant time) {}

  synchronized void add(Member claimed, Instant now) {
    attempts.put(claimed.peer(), new Attempt(claimed, now));
  }

  /**
   * Returns the devices that are neither admitted nor revoked since, by names that differ from each
   * other and from those of the members.
   */
  public SortedMap<String, Attempt> byName(Roster roster) {
    Map<String, List<Attempt>> open;
    synchronized (this) {
      attempts
          .keySet()
          .removeIf(
              peer -> roster.state().isRevoked(peer) || roster.registry().find(peer).isPresent());
      open = attempts.values().stream().collect(Collectors.groupingBy(it -> it.claimed.name()));
    }
    Set<String> taken = open.isEmpty() ? Set.of() : roster.byName().keySet();
    SortedMap<String, Attempt> named = new TreeMap<>();
    open.forEach((name, same) -> {
      boolean isUnique = same.size() == 1 && !taken.contains(name);
      same.forEach(
          it -> named.put(isUnique ? name : name + "~" + Roster.suffix(it.claimed.peer()), it));
    });
    return named;
  }
}
