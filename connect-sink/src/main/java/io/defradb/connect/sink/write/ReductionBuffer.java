package io.defradb.connect.sink.write;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.sink.mapping.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges several writes to the same document within one batch of the Kafka sink into a single
 * write. The last value of each field wins, as it would if they were applied one after the other.
 * Increments, deletes and creates are not merged, and no write is moved past them. The same holds
 * for key changes and records with a version. Writes stay apart if their rows differ in columns or
 * omitted values.
 */
final class ReductionBuffer {
  private static final Set<String> ABSORBING = Set.of("upsert", "update");

  /** Identifies the document of an operation. */
  private record Target(
      String op, String collection, @Nullable String docId, @Nullable Object key) {
    static Target of(Operation operation) {
      return new Target(
          operation.op(), operation.collection(), operation.docId(), operation.keyByValue());
    }
  }

  private ReductionBuffer() {}

  /**
   * Returns the same number of records: those that were merged into a later one only move the
   * position.
   */
  static List<PendingRecord> of(List<PendingRecord> records) {
    List<PendingRecord> reduced = new ArrayList<>(records);
    Map<Target, Integer> last = new HashMap<>();
    for (int i = 0; i < reduced.size(); i++) {
      Operation operation = reduced.get(i).operation();
      if (operation == null) {
        continue;
      }
      boolean isAbsorbing =
          ABSORBING.contains(operation.op())
              && operation.increments().isEmpty()
              && operation.row().version().field().isEmpty()
              && !operation.isKeyChanged();
      if (!isAbsorbing) {
        last.clear(); // it may refer to any of these documents by another key
        continue;
      }
      Integer before = last.put(Target.of(operation), i);
      Operation earlier = before == null ? null : reduced.get(before).operation();
      if (before != null && earlier != null && earlier.row().equals(operation.row())) {
        reduced.set(i, new PendingRecord(reduced.get(i).record(), merged(earlier, operation)));
        reduced.set(before, reduced.get(before).withoutOperation());
      }
    }
    return reduced;
  }

  private static Operation merged(Operation earlier, Operation later) {
    ObjectNode document = earlier.document().deepCopy();
    ObjectNode relations = earlier.relations().deepCopy();
    later.relations().fieldNames().forEachRemaining(name -> document.remove(name + "_id"));
    relations.remove(
        relations.properties().stream()
            .map(Map.Entry::getKey)
            .filter(name -> later.document().has(name + "_id"))
            .toList());
    document.setAll(later.document());
    relations.setAll(later.relations());
    return new Operation(
        later.op(),
        later.collection(),
        later.docId(),
        later.key(),
        document,
        later.increments(),
        relations,
        later.row());
  }
}
