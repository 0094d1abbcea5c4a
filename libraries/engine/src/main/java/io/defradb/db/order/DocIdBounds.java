package io.defradb.db.order;

import io.defradb.db.ValueRange;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.Value;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.function.Predicate;

/** Converts bounds on the strings of DocIDs to bounds on keys that contain their UUIDs. */
final class DocIdBounds {
  private DocIdBounds() {}

  /** Returns the inclusive start of the keys that consist of {@code prefix} and a UUID. */
  static byte[] from(byte[] prefix, ValueRange.Bounds bounds) {
    ValueRange.Bound low = bounds.low();
    return low == null ? prefix : split(prefix, low.value(), !low.isInclusive());
  }

  /** Returns the exclusive end of the keys that consist of {@code prefix} and a UUID. */
  static byte[] to(byte[] prefix, ValueRange.Bounds bounds) {
    ValueRange.Bound high = bounds.high();
    return high == null
        ? after(prefix, new UUID(-1, -1))
        : split(prefix, high.value(), high.isInclusive());
  }

  /** Finds the last UUID before a bound by bisection, because the bound need not be a DocID. */
  private static byte[] split(byte[] prefix, Value bound, boolean isEqualBefore) {
    String text = bound instanceof Value.Text given ? given.value() : "";
    Predicate<UUID> isBefore =
        uuid -> {
          int order = DocumentKey.docId(uuid).text().compareTo(text);
          return order < 0 || (order == 0 && isEqualBefore);
        };
    long high = 0;
    long low = 0;
    for (long bit = Long.MIN_VALUE; bit != 0; bit >>>= 1) {
      high |= isBefore.test(new UUID(high | bit, 0)) ? bit : 0;
    }
    for (long bit = Long.MIN_VALUE; bit != 0; bit >>>= 1) {
      low |= isBefore.test(new UUID(high, low | bit)) ? bit : 0;
    }
    var last = new UUID(high, low);
    return isBefore.test(last) ? after(prefix, last) : prefix;
  }

  private static byte[] after(byte[] prefix, UUID uuid) {
    return Entries.after(
        ByteBuffer.allocate(prefix.length + DocumentKey.UUID_BYTES)
            .put(prefix)
            .putLong(uuid.getMostSignificantBits())
            .putLong(uuid.getLeastSignificantBits())
            .array());
  }
}
