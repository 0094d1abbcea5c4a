package io.defradb.db.retention.policy;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.policy.RetentionPolicy;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The age at which the hubs of a fleet remove the last copy of a document, with the operator's
 * consent. A member does not take the absence of such a document for a loss. Times are in epoch
 * seconds. Not thread-safe.
 */
public final class HubExpiry {
  /** The number of dated log positions within one age. */
  private static final int DATES = 32;

  /** Without an age, a position is dated daily, because a rule can come after the evictions. */
  private static final long DAY = 86_400;

  private static final int DATES_MAX = 400;

  private long age;

  /** The time up to which documents have expired under earlier ages. */
  private long formerUntil;

  /** Maps times to log positions, because a marker has only the position of its last change. */
  private final TreeMap<Long, Long> dates = new TreeMap<>();

  HubExpiry(@Nullable ByteSource stored) {
    if (stored != null) {
      age = stored.varint();
      formerUntil = stored.varint();
      while (!stored.isAtEnd()) {
        dates.put(stored.varint(), stored.varint());
      }
    }
  }

  /** Returns whether a policy is that of a hub whose documents expire. */
  public boolean explains(RetentionPolicy policy) {
    return age > 0
        && !policy.isConfirmed()
        && policy.maxBytes() == 0
        && policy.filter().isEmpty()
        && policy.keepCommits() == 0
        && policy.keepFor() == null;
  }

  /** Sets the age, and returns whether it has changed. With {@code null}, nothing more expires. */
  public boolean setAge(@Nullable Duration next, long now) {
    long before = age;
    formerUntil = until(now);
    age = next == null ? 0 : Math.max(1, next.toSeconds());
    return age != before;
  }

  /** Returns the time up to which documents may have expired; 0 if none has. */
  public long until(long now) {
    return Math.max(formerUntil, age == 0 ? 0 : now - age);
  }

  /** Returns the log position up to which evicted documents may have expired. */
  public long untilSeq(long now) {
    Map.Entry<Long, Long> later = dates.higherEntry(until(now));
    return until(now) == 0 ? 0 : later == null ? Long.MAX_VALUE : later.getValue() - 1;
  }

  /** Notes the last change of an evicted document, and returns whether it is worth storing. */
  public boolean date(long seq, long time, long now) {
    long until = until(now);
    boolean isNeeded =
        time > until
            && (dates.higherKey(until) == null
                || time > dates.lastKey() + (age == 0 ? DAY : age / DATES));
    if (isNeeded) {
      dates.headMap(until).clear();
      dates.put(time, seq);
      if (dates.size() > DATES_MAX) {
        dates.pollFirstEntry();
      }
    }
    return isNeeded;
  }

  byte[] encode() {
    var out = new ByteSink().varint(age).varint(formerUntil);
    dates.forEach((time, seq) -> out.varint(time).varint(seq));
    return out.toBytes();
  }
}
