package io.defradb.connect.source.offset;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32;

/**
 * A Kafka Connect source partition, the unit for which an offset is stored: one hash shard of the
 * documents of one DefraDB collection.
 *
 * @param source the connector's logical name
 * @param shard from 0 to {@code shards - 1}
 * @param group name of the hub group; empty = that of {@code defradb.url}
 */
public record SourcePartition(
    String source, String collection, int shard, int shards, String group) {
  static final String SOURCE = "source";
  static final String COLLECTION = "collection";
  static final String SHARD = "shard";
  static final String GROUP = "group";

  /** Creates a partition of the unnamed group. */
  public SourcePartition(String source, String collection, int shard, int shards) {
    this(source, collection, shard, shards, "");
  }

  /**
   * Returns whether a document can belong to both partitions. All shard counts use the same
   * checksum.
   */
  public boolean overlaps(SourcePartition other) {
    return source.equals(other.source)
        && group.equals(other.group)
        && collection.equals(other.collection)
        && (shard - other.shard) % gcd(shards, other.shards) == 0;
  }

  /** Returns whether a document of the collection belongs to this shard. */
  public boolean contains(String docId) {
    return shardOf(docId, shards) == shard;
  }

  /** Returns the shard of a document. The node uses the same rule. */
  static long shardOf(String docId, long shards) {
    var crc = new CRC32();
    crc.update(docId.getBytes(StandardCharsets.US_ASCII));
    return crc.getValue() % shards;
  }

  static long gcd(long a, long b) {
    return b == 0 ? a : gcd(b, a % b);
  }

  /**
   * Returns the partition as Connect stores it. Connect uses its text as a key, so the order of
   * members is fixed.
   */
  public Map<String, Object> toPartition() {
    Map<String, Object> partition = new LinkedHashMap<>();
    partition.put(SOURCE, source);
    partition.put(COLLECTION, collection);
    partition.put(SHARD, shard + "/" + shards);
    if (!group.isEmpty()) {
      partition.put(GROUP, group);
    }
    return partition;
  }

  /**
   * Parses a partition that an operator wrote. Throws {@code IllegalArgumentException} with the
   * reason.
   */
  public static SourcePartition parse(Map<String, ?> partition) {
    if (partition == null
        || !(partition.keySet().equals(Set.of(SOURCE, COLLECTION, SHARD))
            || partition.keySet().equals(Set.of(SOURCE, COLLECTION, SHARD, GROUP)))) {
      throw new IllegalArgumentException(
          "a source partition has the fields source, collection and shard, and group for a named"
              + " group");
    }
    String[] shard = String.valueOf(partition.get(SHARD)).split("/", -1);
    try {
      int number = Integer.parseInt(shard[0]);
      int count = Integer.parseInt(shard[1]);
      if (shard.length == 2 && number >= 0 && number < count) {
        return new SourcePartition(
            String.valueOf(partition.get(SOURCE)),
            String.valueOf(partition.get(COLLECTION)),
            number,
            count,
            partition.containsKey(GROUP) ? String.valueOf(partition.get(GROUP)) : "");
      }
    } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
      throw new IllegalArgumentException("a shard is written i/n, such as 0/1", e);
    }
    throw new IllegalArgumentException("a shard is written i/n with i below n, such as 0/1");
  }
}
