package io.defradb.query.operator;

import io.defradb.cache.LruMap;
import io.defradb.document.DocId;
import io.defradb.query.plan.RowCondition;
import java.util.Map;

/**
 * Evaluates a query's filter on a relation against only those related documents that the query also
 * selects for its response. Results are cached, because every level of a request evaluates those
 * below it again; without the cache the work would double with each level.
 */
final class SelectedRelatedConditions {
  /** Maximum number of cached results, about 8 MB. */
  private static final int REMEMBERED_MAX = 50_000;

  private final ExecutionContext executionContext;
  private final Map<Tested, Boolean> remembered = new LruMap<>(REMEMBERED_MAX);

  SelectedRelatedConditions(ExecutionContext executionContext) {
    this.executionContext = executionContext;
  }

  boolean has(RowCondition.HasSelectedRelated condition, Row row) {
    if (row.document() == null) { // groups of view rows have no DocID as a cache key
      return isAnyMatching(condition, row);
    }
    var tested = new Tested(condition, row.docId());
    Boolean known = remembered.get(tested);
    if (known == null) {
      known = isAnyMatching(condition, row);
      remembered.put(tested, known);
    }
    return known;
  }

  private boolean isAnyMatching(RowCondition.HasSelectedRelated condition, Row row) {
    boolean isEmpty = true;
    try (Operator rows = executionContext.operators().open(condition.rows(), row)) {
      for (Row it = rows.next(); it != null; it = rows.next()) {
        isEmpty = false;
        if (executionContext.conditions().isMet(condition.condition(), it)) {
          return true;
        }
      }
    }
    return isEmpty && condition.isMetByNone();
  }

  private record Tested(RowCondition.HasSelectedRelated condition, DocId docId) {
    @Override
    @SuppressWarnings("ReferenceEquality") // comparing whole conditions is slow
    public boolean equals(Object other) {
      return other instanceof Tested it && it.condition == condition && it.docId.equals(docId);
    }

    @Override
    public int hashCode() {
      return 31 * System.identityHashCode(condition) + docId.hashCode();
    }
  }
}
