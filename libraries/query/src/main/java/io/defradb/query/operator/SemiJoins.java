package io.defradb.query.operator;

import io.defradb.db.CollectionRanges;
import io.defradb.document.Value;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Relation;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowRange;
import io.defradb.query.plan.RowSelection;
import io.defradb.query.rule.PlanRules;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates filters on related documents. If the matching related documents are cheaper to find
 * than the rows, the query starts from them. Otherwise rows look up their related documents, in a
 * long list by a range if possible, until that has cost as much as reading all matching documents
 * once, of which only the join keys are then stored.
 */
final class SemiJoins {
  /** The number of related documents that are looked up before any cost is estimated. */
  private static final int LOOKUPS_MIN = 1000;

  /** The number of documents of a list that are tested before a range is searched instead. */
  private static final int TESTS_BEFORE_RANGE = 16;

  /** A scan reads this many documents in the time of one look-up. */
  private static final int LOOKUP_COST = 8;

  /** The number of join keys up to which a query can start from the related documents. */
  private static final int KEYS_MAX = 32_768;

  private final ExecutionContext executionContext;
  private final Map<RowCondition.HasRelated, Progress> progress = new IdentityHashMap<>();

  private static final class Progress {
    private long lookups;
    private long lookupsMax = LOOKUPS_MIN;
    private boolean isTried;
    private boolean isEstimated;
    private @Nullable PlanNode firstMatch;
    private @Nullable Set<Value> keys;
  }

  SemiJoins(ExecutionContext executionContext) {
    this.executionContext = executionContext;
  }

  /** Returns the plan that starts from the related documents, or the fallback. */
  PlanNode choose(PlanNode.SemiJoin join) {
    long own = executionContext.costs().of(join.fallback());
    Map<RowCondition, List<Value>> found = new IdentityHashMap<>();
    for (RowCondition.HasRelated condition :
        own > CollectionRanges.FEW ? join.conditions() : List.<RowCondition.HasRelated>of()) {
      Progress state = progress.computeIfAbsent(condition, it -> new Progress());
      if (!state.isTried && state.keys == null) {
        state.isTried = true;
        // The fallback reads about rowsWanted * own / k documents if k keys match.
        long max =
            Math.min(
                (long) Math.sqrt((double) join.rowsWanted() * own),
                Math.min(KEYS_MAX, executionContext.budget().documentsLeft()));
        state.keys =
            executionContext.costs().of(condition.matching()) <= own ? keys(condition, max) : null;
      }
      if (state.keys != null && state.keys.size() <= own) {
        found.put(condition, List.copyOf(state.keys));
      }
    }
    return found.isEmpty() ? join.fallback() : join.planner().apply(found);
  }

  boolean has(RowCondition.HasRelated condition, Row row) {
    Relation relation = condition.relation();
    if (condition.isMetByNone()) {
      Row related = executionContext.related().first(relation, row);
      return related == null || executionContext.conditions().isMet(condition.condition(), related);
    }
    Progress state = progress.computeIfAbsent(condition, it -> new Progress());
    if (state.keys == null && executionContext.related().isLookup(relation)) {
      try (Operator related = executionContext.related().open(relation, row)) {
        for (int tests = 0; relation.isEmbedded() || mayLookUp(condition, state); tests++) {
          if (tests == TESTS_BEFORE_RANGE
              && mayEstimate(relation)
              && firstMatch(condition, state) instanceof PlanNode.RelatedRange range) {
            return hasRow(range, row, state);
          }
          Row it = related.next();
          if (it == null || executionContext.conditions().isMet(condition.condition(), it)) {
            return it != null;
          }
        }
      }
    }
    if (state.keys == null) {
      state.keys = Objects.requireNonNull(keys(condition, Long.MAX_VALUE));
    }
    return state.keys.contains(
        relation.isPrimary() ? row.value(relation.keyIndex()) : new Value.Text(row.docId().text()));
  }

  /** Returns the plan for the first matching document of a list. */
  private static PlanNode firstMatch(RowCondition.HasRelated condition, Progress state) {
    if (state.firstMatch == null) {
      var list = new PlanNode.Related(condition.relation().inAnyOrder());
      state.firstMatch =
          PlanRules.rewrite(
              new RowSelection(list, List.of(condition.condition()), List.of(), RowRange.FIRST)
                  .plan());
    }
    return state.firstMatch;
  }

  private boolean hasRow(PlanNode.RelatedRange range, Row parent, Progress state) {
    long before = executionContext.discarded().total();
    try (Operator rows = executionContext.operators().open(range, parent)) {
      return rows.next() != null;
    } finally {
      state.lookups += executionContext.discarded().total() - before;
    }
  }

  /** An estimate counts hidden documents, which an analysis must not reveal. */
  private boolean mayEstimate(Relation relation) {
    Analysis analysis = executionContext.analysis();
    return analysis == null || !analysis.canHideDocuments(relation.target());
  }

  private boolean mayLookUp(RowCondition.HasRelated condition, Progress state) {
    if (++state.lookups >= LOOKUPS_MIN && !state.isEstimated && mayEstimate(condition.relation())) {
      state.isEstimated = true;
      long matching = executionContext.costs().of(condition.matching());
      boolean isTooLarge =
          condition.relation().isPrimary() && matching > executionContext.budget().documentsLeft();
      state.lookupsMax = isTooLarge ? Long.MAX_VALUE : matching / LOOKUP_COST;
    }
    return state.lookups <= state.lookupsMax;
  }

  /**
   * Returns the DocIDs of the matching documents, or their links; {@code null} for more than {@code
   * max}.
   */
  private @Nullable Set<Value> keys(RowCondition.HasRelated condition, long max) {
    Relation relation = condition.relation();
    var keys = new HashSet<Value>();
    try (Operator matching =
        executionContext.operators().open(condition.matching(), new RootRow())) {
      for (Row it = matching.next(); it != null; it = matching.next()) {
        Value key = it.value(relation.isPrimary() ? Expression.Field.DOC_ID : relation.keyIndex());
        if (key instanceof Value.Text && keys.add(key)) {
          executionContext.budget().take(MemoryBudget.KEY_BYTES);
        }
        if (keys.size() > max) {
          executionContext.budget().giveBack(keys.size() * MemoryBudget.KEY_BYTES);
          return null;
        }
      }
    }
    return keys;
  }
}
