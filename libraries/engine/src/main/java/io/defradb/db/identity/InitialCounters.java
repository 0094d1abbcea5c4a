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

/** Selects and marks the counter values with which the document of a declared key is created. */
public final class InitialCounters {
  /** The warning for a type for which {@link #areShared} is true. */
  public static final String WARNING =
      "Equal initial values of counters count once if a key is created twice, as by two nodes or after a restore. To count events, create the document without the counter, and then increment it";

  private InitialCounters() {}

  /** Returns whether a type has counters whose equal initial values count once. */
  public static boolean areShared(CollectionVersion collection) {
    return collection.identity().hasKey()
        && collection.policy() == null
        && collection.fields().stream().anyMatch(field -> field.crdt().isCounter());
  }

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
