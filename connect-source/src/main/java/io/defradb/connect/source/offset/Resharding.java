package io.defradb.connect.source.offset;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Converts the Kafka source's stored offsets to those of the new source partitions after the shard
 * count ({@code defradb.shards}) has changed. A partition resumes at the lowest position of the
 * former partitions that share documents with it, and stores what each of them has sent, so that
 * nothing is sent twice. Only a transaction that was sent in part is repeated completely.
 *
 * <p>Kafka keeps the offsets of former partitions. A new partition lists those that it has
 * replaced, each with a checksum of its offset. If a former partition advances or is altered later,
 * its offset is valid again.
 */
public final class Resharding {
  private static final int CLASSES_MAX = 1 << 17;

  private final Map<SourcePartition, SourceOffset> stored;
  private final Map<SourcePartition, SourceOffset> untranslated;
  private final String feedId;
  private final long oldest;
  private final Function<SourcePartition, @Nullable SourceOffset> begin;

  /** Converts offsets that were translated between hubs. Checksums are those of the stored ones. */
  public Resharding(
      Map<SourcePartition, SourceOffset> stored,
      Map<SourcePartition, SourceOffset> untranslated,
      String feedId,
      long oldest,
      Function<SourcePartition, @Nullable SourceOffset> begin) {
    this.stored = stored;
    this.untranslated = untranslated;
    this.feedId = feedId;
    this.oldest = oldest;
    this.begin = begin;
  }

  /** Returns where a partition resumes; {@code null} if it was never read. */
  public @Nullable SourceOffset offset(SourcePartition sourcePartition) {
    Map<SourcePartition, SourceOffset> near = near(sourcePartition);
    SourceOffset own = near.get(sourcePartition);
    if (own != null
        && near.keySet().stream().noneMatch(other -> supersedes(other, sourcePartition))) {
      near.remove(sourcePartition);
      return own.superseding(names(near));
    }
    if (own == null && isPartOfCollection(sourcePartition)) {
      near.values().removeIf(former -> former.deletesReportedTo() + 1 < oldest);
    }
    if (near.isEmpty()) {
      return null;
    }
    List<SourcePartition> former = latestFirst(near);
    boolean isWhole = retainLatest(sourcePartition, former);
    SourceOffset offset =
        former.size() == 1 && isWhole
            ? same(offsetOf(former.get(0)))
            : merged(sourcePartition, former, isWhole);
    return offset.superseding(names(near));
  }

  private SourceOffset offsetOf(SourcePartition sourcePartition) {
    SourceOffset offset = stored.get(sourcePartition);
    if (offset == null) {
      throw new IllegalStateException("a source partition without an offset: " + sourcePartition);
    }
    return offset;
  }

  /**
   * Returns the offsets of partitions that share documents with this one. Those of other feeds are
   * included only if all belong to other feeds.
   */
  private Map<SourcePartition, SourceOffset> near(SourcePartition sourcePartition) {
    Map<SourcePartition, SourceOffset> near = new HashMap<>(stored);
    near.keySet().removeIf(other -> !other.overlaps(sourcePartition));
    boolean isOfFeed = near.values().stream().anyMatch(offset -> offset.feedId().equals(feedId));
    if (isOfFeed) {
      near.values().removeIf(offset -> !offset.feedId().equals(feedId));
    }
    return near;
  }

  /**
   * Returns whether the shard count was used before. The partition may then have been quiet since,
   * while the offsets of other counts have expired.
   */
  private boolean isPartOfCollection(SourcePartition sourcePartition) {
    return stored.keySet().stream()
        .anyMatch(other ->
            other.shards() == sourcePartition.shards()
                && other.collection().equals(sourcePartition.collection()));
  }

  private boolean supersedes(SourcePartition sourcePartition, SourcePartition former) {
    return List.of(offsetOf(sourcePartition).supersedes().split(",")).contains(name(former));
  }

  private String names(Map<SourcePartition, SourceOffset> sourcePartitions) {
    return String.join(",", sourcePartitions.keySet().stream().map(this::name).sorted().toList());
  }

  private String name(SourcePartition sourcePartition) {
    var crc = new CRC32();
    SourceOffset offset = untranslated.getOrDefault(sourcePartition, offsetOf(sourcePartition));
    crc.update(offset.toMap().toString().getBytes(StandardCharsets.UTF_8));
    return sourcePartition.shard()
        + "/"
        + sourcePartition.shards()
        + "@"
        + Long.toHexString(crc.getValue());
  }

  /** Returns the partitions in an order in which each precedes those that it has replaced. */
  private List<SourcePartition> latestFirst(Map<SourcePartition, SourceOffset> near) {
    List<SourcePartition> byAge = new ArrayList<>(near.keySet());
    byAge.sort(
        Comparator.comparingLong(
                (SourcePartition sourcePartition) -> offsetOf(sourcePartition).lastSeq())
            .thenComparing(SourcePartition::shards)
            .thenComparing(SourcePartition::shard));
    List<SourcePartition> order = new ArrayList<>();
    Set<SourcePartition> visited = new HashSet<>();
    byAge.forEach(sourcePartition -> visit(sourcePartition, byAge, visited, order));
    return order;
  }

  private void visit(
      SourcePartition sourcePartition,
      List<SourcePartition> all,
      Set<SourcePartition> visited,
      List<SourcePartition> order) {
    if (visited.add(sourcePartition)) {
      for (SourcePartition other : all) {
        if (supersedes(sourcePartition, other)) {
          visit(other, all, visited, order);
        }
      }
      order.add(0, sourcePartition);
    }
  }

  /**
   * Retains the partitions that are the first to contain any document of {@code sourcePartition}.
   *
   * @return whether each document is in one of them
   */
  private static boolean retainLatest(
      SourcePartition sourcePartition, List<SourcePartition> order) {
    Set<SourcePartition> former = new HashSet<>();
    long classes = sourcePartition.shards();
    List<SourcePartition> counted = new ArrayList<>();
    for (SourcePartition other : order) {
      long more = classes / SourcePartition.gcd(classes, other.shards()) * other.shards();
      if (more <= CLASSES_MAX) {
        classes = more;
        counted.add(other);
      }
    }
    boolean isWhole = true;
    for (long each = sourcePartition.shard(); each < classes; each += sourcePartition.shards()) {
      SourcePartition first = null;
      for (SourcePartition other : counted) {
        if (each % other.shards() == other.shard()) {
          first = other;
          break;
        }
      }
      if (first == null) {
        isWhole = false;
      } else {
        former.add(first);
      }
    }
    order.retainAll(former);
    return isWhole;
  }

  /** Returns the offset if a single former partition contained all documents. */
  private static SourceOffset same(SourceOffset offset) {
    return offset instanceof SourceOffset.Streaming at
        ? at.readTo(at.seq(), 0, at.seen())
        : ((SourceOffset.Snapshotting) offset).marked(null);
  }

  /**
   * Merges the offsets of former partitions.
   *
   * @param isWhole whether {@code former} contains every document of {@code sourcePartition}
   */
  private SourceOffset merged(
      SourcePartition sourcePartition, List<SourcePartition> former, boolean isWhole) {
    List<FormerShard> sent = new ArrayList<>();
    long seq = Long.MAX_VALUE;
    long deletedAfter = Long.MAX_VALUE;
    boolean isSnapshotLeft = false;
    String again = null;
    SourceOffset.Seen seen = null;
    for (SourcePartition each : former) {
      SnapshotParts read;
      if (offsetOf(each) instanceof SourceOffset.Streaming at) {
        read = at.parts().readTo(at.seq());
        seq = Math.min(seq, at.seq());
        again = least(again, at.again());
        seen = latest(seen, at.seen());
      } else {
        var at = (SourceOffset.Snapshotting) offsetOf(each);
        read = at.parts().endedAt(at.lastDocId());
        deletedAfter = Math.min(deletedAfter, at.deletesLeftAfter());
        isSnapshotLeft = true;
      }
      add(read, each, sent);
    }
    if (!isWhole) {
      SourceOffset first = begin.apply(sourcePartition);
      if (first instanceof SourceOffset.Snapshotting) {
        isSnapshotLeft = true;
      } else {
        seq = first == null ? seq : Math.min(seq, first.lastSeq());
        var unread = new SnapshotParts(List.of()).readTo(seq);
        add(unread, sourcePartition, sent);
      }
    }
    String feed = offsetOf(former.get(0)).feedId();
    var parts = new SnapshotParts(List.of(), sent);
    Lineage lineage =
        former.stream().map(each -> offsetOf(each).lineage()).reduce(Lineage::merge).orElseThrow();
    if (lineage.isSealed()
        && !isWhole
        && !(begin.apply(sourcePartition) instanceof SourceOffset.Snapshotting)) {
      lineage = lineage.withCompleteAfter(SourceOffset.INCOMPLETE);
    }
    return isSnapshotLeft
        ? new SourceOffset.Snapshotting(feed, parts, "", deletedAfter, null, lineage)
        : new SourceOffset.Streaming(feed, seq, 0, parts, again, seen, lineage)
            .readTo(seq, 0, seen);
  }

  /**
   * Adds what was sent, from earlier changes of the shard count first, because they are more
   * specific for a document than the last one.
   */
  private static void add(
      SnapshotParts read, SourcePartition sourcePartition, List<FormerShard> sent) {
    for (FormerShard earlier : read.former()) {
      FormerShard both = earlier.within(sourcePartition);
      if (both != null) {
        sent.add(both);
      }
    }
    if (!read.parts().isEmpty()) {
      sent.add(new FormerShard(sourcePartition.shard(), sourcePartition.shards(), read.parts()));
    }
  }

  private static @Nullable String least(@Nullable String a, @Nullable String b) {
    if (a == null || b == null) {
      return a == null ? b : a;
    }
    return IncrementalPosition.parse(a).merge(IncrementalPosition.parse(b)).toText();
  }

  private static SourceOffset.@Nullable Seen latest(
      SourceOffset.@Nullable Seen a, SourceOffset.@Nullable Seen b) {
    return a == null || b != null && b.seq() > a.seq() ? b : a;
  }
}
