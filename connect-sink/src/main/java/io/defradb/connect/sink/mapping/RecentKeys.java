package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * Remembers the partitions of recent keys by their 64-bit hashes, so that the garbage collector has
 * no keys to copy. A later key takes the slot of an earlier key. Not thread-safe.
 */
final class RecentKeys {
  private static final int SLOT_BITS = 16;
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;
  private static final long SPREAD = 0x9e3779b97f4a7c15L;

  private final long[] hashes = new long[1 << SLOT_BITS];
  private final int[] partitions = new int[1 << SLOT_BITS];

  /** Notes the partition of a key, and returns whether it has had another partition. */
  boolean hasMoved(String topic, String collection, JsonNode key, int partition) {
    long hash = hash(hash(FNV_OFFSET, topic), collection);
    for (JsonNode value : key) {
      hash = hash(hash, value.isValueNode() ? value.asText() : value.toString());
    }
    int slot = (int) (hash * SPREAD >>> (Long.SIZE - SLOT_BITS));
    boolean hasMoved = hashes[slot] == hash && partitions[slot] != partition;
    hashes[slot] = hash;
    partitions[slot] = partition;
    return hasMoved;
  }

  private static long hash(long before, String text) {
    long hash = (before ^ text.length()) * FNV_PRIME;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * FNV_PRIME;
    }
    return hash;
  }
}
