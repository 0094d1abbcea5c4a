package io.defradb.replication.gate.pacing;

import io.defradb.cache.LruMap;
import io.defradb.dag.BlockCodec;
import io.defradb.db.Catalog;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.FlowSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides which collections are sent to a peer next, and how much of them. Replicators and the
 * server for pulls ask before they select documents. The protocols that carry blocks report their
 * bytes, and never wait. Thread-safe and non-blocking.
 */
public final class FlowPacer {
  private static final int FLOWS_MAX = 50_000;

  private final Supplier<FlowSettings> flows;
  private final LongSupplier nanoTime;
  private final Map<Key, FlowRate> rates = new LruMap<>(FLOWS_MAX);

  /** The IDs of limited collections, by the IDs of their versions. */
  private final Map<String, String> collectionIds = new LruMap<>(FLOWS_MAX);

  private volatile boolean hasLimits;

  private record Key(PeerId peer, String collectionId) {}

  public FlowPacer(Supplier<FlowSettings> flows, LongSupplier nanoTime) {
    this.flows = flows;
    this.nanoTime = nanoTime;
  }

  /**
   * Divides collections into groups, the highest priority first. Unknown IDs have the default.
   *
   * @param turn counts the calls, so that groups with the same priority take turns
   */
  public List<FlowGroup> groups(PeerId peer, Collection<String> ids, Catalog catalog, int turn) {
    List<FlowGroup> groups = new ArrayList<>();
    Map<Integer, Set<String>> unlimited = new TreeMap<>();
    for (String id : ids) {
      FlowSettings.Pacing pacing =
          catalog
              .activeById(id)
              .map(it -> flows.get().pacing(peer, it))
              .orElse(FlowSettings.Pacing.NONE);
      if (pacing.bytesPerSecond() > 0) {
        groups.add(limited(new Key(peer, id), pacing, catalog));
      } else {
        unlimited.computeIfAbsent(pacing.priority(), _ -> new HashSet<>()).add(id);
        forget(new Key(peer, id));
      }
    }
    unlimited.forEach((priority, same) ->
        groups.add(new FlowGroup(same, priority, Duration.ZERO, FlowGroup.UNLIMITED)));
    Collections.rotate(groups, turn);
    groups.sort(Comparator.comparingInt(FlowGroup::priority).reversed());
    return groups;
  }

  private synchronized FlowGroup limited(Key key, FlowSettings.Pacing pacing, Catalog catalog) {
    hasLimits = true;
    catalog
        .versionsOf(key.collectionId)
        .forEach(version -> collectionIds.put(version.versionId(), key.collectionId));
    long now = nanoTime.getAsLong();
    FlowRate rate = rates.computeIfAbsent(key, _ -> new FlowRate(pacing.bytesPerSecond(), now));
    Duration delay = rate.delay(pacing.bytesPerSecond(), now);
    return new FlowGroup(Set.of(key.collectionId), pacing.priority(), delay, rate.changesMax());
  }

  private void forget(Key key) {
    if (hasLimits) {
      synchronized (this) {
        rates.remove(key);
      }
    }
  }

  /** Notes how many changes of a group were selected. The next bytes are attributed to them. */
  public void selected(PeerId peer, FlowGroup group, int changes) {
    if (group.isLimited() && changes > 0) {
      synchronized (this) {
        FlowRate rate = rates.get(new Key(peer, group.collectionIds().iterator().next()));
        if (rate != null) {
          rate.began(changes);
        }
      }
    }
  }

  /** Counts bytes that were sent for the collection with an ID, or with a version of that ID. */
  public void sent(PeerId peer, String id, long bytes) {
    if (hasLimits) {
      synchronized (this) {
        FlowRate rate = rates.get(new Key(peer, collectionIds.getOrDefault(id, id)));
        if (rate != null) {
          rate.sent(bytes, nanoTime.getAsLong());
        }
      }
    }
  }

  /** Counts bytes that were sent for some stored blocks of one collection. */
  public void sent(PeerId peer, List<Bytes> blocks, long bytes) {
    if (hasLimits) {
      blocks.stream()
          .map(Bytes::unsafeArray)
          .filter(BlockCodec::isCommit)
          .findFirst()
          .ifPresent(block -> sent(peer, BlockCodec.read(block).delta().schemaVersionId(), bytes));
    }
  }

  /**
   * A token bucket for one collection and one peer. Bytes are counted after they were sent, so a
   * large document passes at once and is followed by a long pause. Not thread-safe.
   */
  private static final class FlowRate {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final int GROWTH_MAX = 4;
    private static final int CHANGES_MAX = 256;

    private long bytesPerSecond;
    private long updatedNanos;

    /** Bytes sent beyond the rate. Unused bytes of the last second make it negative. */
    private double excessBytes;

    private int lastChanges;
    private long lastBytes;

    FlowRate(long bytesPerSecond, long nowNanos) {
      this.bytesPerSecond = bytesPerSecond;
      this.updatedNanos = nowNanos;
    }

    /** Returns the time until more may be sent, at the rate that applies from now on. */
    Duration delay(long rate, long nowNanos) {
      advance(nowNanos);
      bytesPerSecond = rate;
      return Duration.ofMillis((long) Math.ceil(Math.max(0, excessBytes) * 1000 / rate));
    }

    /** Estimates from the last batch how many changes take a second. */
    int changesMax() {
      double fitting = (double) lastChanges * bytesPerSecond / Math.max(1, lastBytes);
      return (int) Math.max(1, Math.min(fitting, Math.min(CHANGES_MAX, GROWTH_MAX * lastChanges)));
    }

    void began(int changes) {
      lastChanges = changes;
      lastBytes = 0;
    }

    void sent(long bytes, long nowNanos) {
      advance(nowNanos);
      excessBytes += bytes;
      lastBytes += bytes;
    }

    private void advance(long nowNanos) {
      double allowed = (nowNanos - updatedNanos) / NANOS_PER_SECOND * bytesPerSecond;
      excessBytes = Math.max(-bytesPerSecond, excessBytes - allowed);
      updatedNanos = nowNanos;
    }
  }
}
