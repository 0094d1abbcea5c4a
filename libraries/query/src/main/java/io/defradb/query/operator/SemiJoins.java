package io.defradb.query.operator;

import io.defradb.document.Value;
import io.defradb.query.plan.Relation;
import io.defradb.query.plan.RowCondition;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates query filters on related documents as semi-joins: checks whether a row has at least one
 * related document that matches. The first rows look up their related documents. After {@value
 * #LOOKUPS_MAX} lookups, or at once if a lookup would be a scan, all matching documents are read in
 * one pass and only their keys are stored.
 */
final class SemiJoins {
  private static final int LOOKUPS_MAX = 1000;

  private final ExecutionContext executionContext;
  private final Map<RowCondition.HasRelated, Progress> progress = new IdentityHashMap<>();

  SemiJoins(ExecutionContext executionContext) {
    this.executionContext = executionContext;
  }

  boolean has(RowCondition.HasRelated condition, Row row) {
    Relation relation = condition.relation();
    if (condition.isMetByNone()) {
      Row related = executionContext.related().first(relation, row);
      return related == null || executionContext.conditions().isMet(condition.condition(), related);
    }
    if (relation.isEmbedded()) {
      return isAnyMatching(condition, row);
    }
    Progress state = progress.computeIfAbsent(condition, it -> new Progress());
    if (executionContext.related().isLookup(relation) && state.lookups < LOOKUPS_MAX) {
      state.lookups++;
      return isAnyMatching(condition, row);
    }
    if (state.keys == null) {
      state.keys = keys(condition);
    }
    if (relation.isPrimary()) {
      return row.value(relation.keyIndex()) instanceof Value.Text key
          && state.keys.contains(key.value());
    }
    return state.keys.contains(row.docId().text());
  }

  private boolean isAnyMatching(RowCondition.HasRelated condition, Row row) {
    try (Operator related = executionContext.related().open(condition.relation(), row)) {
      for (Row it = related.next(); it != null; it = related.next()) {
        if (executionContext.conditions().isMet(condition.condition(), it)) {
          return true;
        }
      }
      return false;
    }
  }

  /** Returns the keys of all matching documents: their DocIDs, or the DocIDs that they refer to. */
  private Set<String> keys(RowCondition.HasRelated condition) {
    Relation relation = condition.relation();
    var keys = new HashSet<String>();
    try (Operator matching =
        executionContext.operators().open(condition.matching(), new RootRow())) {
      for (Row it = matching.next(); it != null; it = matching.next()) {
        String key = relation.isPrimary() ? it.docId().text() : text(it.value(relation.keyIndex()));
        if (key != null && keys.add(key)) {
          executionContext.budget().take(MemoryBudget.KEY_BYTES);
        }
      }
    }
    return keys;
  }

  private static @Nullable String text(Value value) {
    return value instanceof Value.Text text ? text.value() : null;
  }

  private static final class Progress {
    private int lookups;
    private @Nullable Set<String> keys;
  }
}
