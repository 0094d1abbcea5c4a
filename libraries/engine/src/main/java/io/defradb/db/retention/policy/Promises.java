package io.defradb.db.retention.policy;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the log whose documents all keepers have confirmed in advance, so that a node can
 * evict them while it is offline. A document is promised if its last entry is within a part. Not
 * thread-safe.
 */
public final class Promises {
  private static final int PARTS_MAX = 256;

  /** Describes the keepers and their state. Promises with another basis are void. */
  private final String basis;

  /** Maps the entry before each part to its last entry. */
  private final TreeMap<Long, Long> parts = new TreeMap<>();

  Promises(String basis, @Nullable ByteSource stored) {
    this.basis = basis;
    if (stored != null && stored.text().equals(basis)) {
      while (!stored.isAtEnd()) {
        parts.put(stored.varint(), stored.varint());
      }
    }
  }

  public boolean hasBasisOf(Promises other) {
    return basis.equals(other.basis);
  }

  public boolean contains(long seq) {
    return skip(seq - 1) >= seq;
  }

  /** Returns the position after the promised entries that directly follow a position. */
  public long skip(long afterSeq) {
    Map.Entry<Long, Long> part = parts.floorEntry(afterSeq);
    return part == null ? afterSeq : Math.max(afterSeq, part.getValue());
  }

  /** Returns the number of promised entries after a position. */
  public long countAfter(long seq) {
    return parts.entrySet().stream()
        .mapToLong(part -> Math.max(0, part.getValue() - Math.max(seq, part.getKey())))
        .sum();
  }

  /** Adds a part. Beyond the bound, the smallest part is forgotten. */
  public void add(long afterSeq, long throughSeq) {
    if (throughSeq <= afterSeq) {
      return;
    }
    Map.Entry<Long, Long> before = parts.floorEntry(afterSeq);
    long start = before != null && before.getValue() >= afterSeq ? before.getKey() : afterSeq;
    long end = skip(throughSeq);
    parts.subMap(start, end).clear();
    parts.put(start, end);
    if (parts.size() > PARTS_MAX) {
      parts.remove(
          Collections.min(
                  parts.entrySet(), Comparator.comparingLong(it -> it.getValue() - it.getKey()))
              .getKey());
    }
  }

  byte[] encode() {
    var out = new ByteSink().text(basis);
    parts.forEach((start, end) -> out.varint(start).varint(end));
    return out.toBytes();
  }
}
