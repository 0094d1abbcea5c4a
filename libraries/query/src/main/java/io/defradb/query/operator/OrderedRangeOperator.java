package io.defradb.query.operator;

import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.ValueRange;
import io.defradb.query.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/**
 * The query operator that reads documents in the order of an index, and sorts only those that the
 * index does not tell apart. If too few documents pass the filter, it continues with the plan's
 * sort, after the rows that it has returned.
 */
final class OrderedRangeOperator implements Operator {
  /** Look-ups of one in this many documents take a fraction of the time of a scan. */
  private static final int SCAN_PART = 16;

  /** The number of look-ups per returned row that do not count as wasted. */
  private static final int LOOKUPS_PER_ROW = 8;

  private final PlanNode.OrderedRange plan;
  private final ExecutionContext executionContext;
  private final RangeReader.Groups groups;
  private final PlanNode.Sort groupSort;
  private final long wasteMax;
  private @Nullable Operator rows;
  private boolean isAbandoned;
  private long returned;

  private OrderedRangeOperator(
      PlanNode.OrderedRange plan,
      ExecutionContext executionContext,
      RangeReader.Groups groups,
      long wasteMax) {
    this.plan = plan;
    this.executionContext = executionContext;
    this.groups = groups;
    this.wasteMax = wasteMax;
    this.groupSort =
        new PlanNode.Sort(
            plan.sort().source(), plan.sort().keysWithDocId(), plan.sort().rowsWanted());
  }

  /** Opens the range, or the plan's sort if the range is unavailable or probably slower. */
  static Operator open(PlanNode.OrderedRange plan, ExecutionContext executionContext) {
    RangeReader reader = executionContext.range(plan.range());
    if (reader == null) {
      return skip(plan, executionContext, SkippedRange.NOT_SORTED);
    }
    long wasteMax = reader.collectionSize() / SCAN_PART;
    for (ValueRange range : plan.alternatives()) {
      RangeReader other = executionContext.range(range);
      if (other == null || isFaster(other, reader, plan.sort().rowsWanted())) {
        return skip(
            plan, executionContext, other == null ? SkippedRange.NOT_SORTED : SkippedRange.SLOWER);
      }
      wasteMax = Math.min(wasteMax, other.size());
    }
    RangeReader.Groups groups = reader.inOrder(plan.descending());
    if (groups == null) {
      return skip(plan, executionContext, SkippedRange.SLOWER);
    }
    executionContext.noteRange(plan.range());
    boolean isSmall = reader.size() <= 2 * wasteMax;
    return new OrderedRangeOperator(
        plan, executionContext, groups, isSmall ? Long.MAX_VALUE : wasteMax);
  }

  /**
   * Returns whether a whole other range needs fewer look-ups, if its documents are spread evenly
   * over the ordered range.
   */
  private static boolean isFaster(RangeReader other, RangeReader ordered, long rowsWanted) {
    double partRead = rowsWanted == 0 ? 1 : Math.min(1, rowsWanted / (other.size() + 1.0));
    return other.size() < partRead * Math.min(ordered.size(), other.collectionSize());
  }

  private static Operator skip(
      PlanNode.OrderedRange plan, ExecutionContext executionContext, SkippedRange reason) {
    return executionContext.operators().fallBack(plan.sort(), new RootRow(), reason);
  }

  @Override
  public @Nullable Row next() {
    while (true) {
      Row row = rows == null ? null : rows.next();
      if (row != null) {
        returned++;
        return row;
      }
      closeRows();
      if (isAbandoned || !groups.nextGroup()) {
        return null;
      }
      isAbandoned = groups.lookups() - returned * LOOKUPS_PER_ROW > wasteMax;
      rows =
          isAbandoned
              ? new LimitOperator(
                  executionContext.operators().open(plan.sort(), new RootRow()),
                  returned,
                  Long.MAX_VALUE)
              : group();
    }
  }

  private Operator group() {
    var members =
        new Operator() {
          @Override
          public @Nullable Row next() {
            StoredDocument document = groups.next();
            Analysis analysis = executionContext.analysis();
            if (analysis != null && document != null) {
              analysis.count("documentsRead", 1);
            }
            return document == null ? null : new DocumentRow(document);
          }

          @Override
          public void close() {}
        };
    return new SortOperator(
        new FilterOperator(members, plan.condition(), executionContext.conditions()),
        groupSort,
        executionContext);
  }

  private void closeRows() {
    Operator open = rows;
    rows = null;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void close() {
    try (groups) {
      closeRows();
    }
  }
}
