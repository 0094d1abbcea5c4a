package io.defradb.connect.consumer;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/**
 * Says which documents a snapshot of the source covers.
 *
 * @param seq every event of the snapshot shows its document as of this position, or a later one
 * @param continues the earlier feeds of the same node
 * @param complete whether the snapshot has every document of its shard, and none was ever evicted
 * @param sole whether the source reads a single node, so that no other feed is current
 * @param millis time at which the source ended the snapshot
 */
public record SnapshotCoverage(
    String feed,
    long seq,
    int shard,
    int shards,
    Set<String> continues,
    boolean complete,
    boolean sole,
    long millis) {

  public SnapshotCoverage {
    continues = Set.copyOf(continues);
    if (shard < 0 || shard >= shards) {
      throw new IllegalArgumentException("no such shard");
    }
  }

  /**
   * Parses the header of a marker.
   *
   * @throws IllegalArgumentException if it lacks a part
   */
  public static SnapshotCoverage parse(String header, long millis) {
    Map<String, String> parts = new HashMap<>();
    for (String part : header.split(" ", -1)) {
      String[] pair = part.split("=", 2);
      parts.put(pair[0], pair.length == 2 ? pair[1] : "");
    }
    String[] shard = parts.getOrDefault("shard", "").split("/", 2);
    try {
      return new SnapshotCoverage(
          parts.getOrDefault("feed", ""),
          Long.parseLong(parts.getOrDefault("seq", "")),
          Integer.parseInt(shard[0]),
          Integer.parseInt(shard[shard.length - 1]),
          Arrays.stream(parts.getOrDefault("continues", "").split(",", -1))
              .filter(feed -> !feed.isEmpty())
              .collect(Collectors.toSet()),
          Objects.equals(parts.get("complete"), "true"),
          Objects.equals(parts.get("sole"), "true"),
          millis);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("the header of its snapshot marker cannot be read", e);
    }
  }

  /** Returns the name by which an operator confirms the sweep of one topic or collection. */
  public String sweepId(String target) {
    return target + ":" + id();
  }

  /** Returns the snapshot's position, which the snapshots of several collections can share. */
  public String id() {
    return feed + ":" + seq;
  }

  /**
   * Returns whether the snapshot lacks a row of its shard, once the writer has all its records.
   *
   * @param formerFeeds the feeds in {@link #continues} whose rows the writer may remove
   */
  public boolean lacks(String rowFeed, long rowSeq, Set<String> formerFeeds) {
    return rowFeed.equals(feed) ? rowSeq < seq : formerFeeds.contains(rowFeed);
  }

  /**
   * Returns whether this ended snapshot has begun after a time.
   *
   * @param beginMillis the time of its shard's last begin marker, which can belong to a later
   *     snapshot at the same position
   */
  public boolean beginsAfter(long lossMillis, long beginMillis) {
    return lossMillis < beginMillis && beginMillis <= millis;
  }

  /** Returns whether the sweep of this snapshot makes that of another snapshot unnecessary. */
  public boolean supersedes(SnapshotCoverage other) {
    return shard == other.shard && feed.equals(other.feed) && seq >= other.seq;
  }

  /**
   * Returns the pending sweeps after this snapshot's end. In a topic that has got further
   * partitions, the end of a later snapshot can be read first.
   */
  public List<SnapshotCoverage> addTo(List<SnapshotCoverage> pending) {
    List<SnapshotCoverage> all = new ArrayList<>(pending);
    all.removeIf(this::supersedes);
    if (all.stream().noneMatch(other -> other.supersedes(this))) {
      all.add(this);
    }
    return all;
  }

  /** Returns whether a document belongs to the snapshot's shard. */
  public boolean covers(String docId) {
    var crc = new CRC32();
    crc.update(docId.getBytes(StandardCharsets.US_ASCII));
    return crc.getValue() % shards == shard;
  }
}
