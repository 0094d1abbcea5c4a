package io.defradb.db.identity;

import io.defradb.crdt.Counter;
import io.defradb.document.DocIds;
import io.defradb.document.Value;
import io.defradb.multiformats.Sha256;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * Selects the first values of counters, and marks those that count once for a declared key:
 * defaults and imported totals.
 */
public final class InitialCounters {
  private InitialCounters() {}

  /** Returns the values of counters that are neither null nor zero. */
  public static Map<String, Value> among(CollectionVersion collection, Map<String, Value> values) {
    Map<String, Value> counters = new TreeMap<>();
    for (CollectionField field : collection.fields()) {
      Value value = field.crdt().isCounter() ? values.get(field.name()) : null;
      if (value != null && !value.isNull() && !Counter.isZero(value)) {
        counters.put(field.name(), value);
      }
    }
    return counters;
  }

  /**
   * Returns the nonce of the values' blocks. It depends on all values, so that two different
   * commits share no block: the Go node would add such a block twice, and this node once.
   */
  public static long nonce(Map<String, Value> counters) {
    return ByteBuffer.wrap(Sha256.hash(DocIds.documentCbor(counters, name -> null))).getLong()
        >>> 2;
  }
}
