package io.defradb.query.operator;

import io.defradb.db.CollectionRanges;
import io.defradb.db.DocumentCursor;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Ranges;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowSelection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The query operator that merges ranges in the order of an index, and sorts only the documents that
 * the index does not tell apart. If too few documents pass the filter, it continues with the plan's
 * sort, after the rows that it has returned.
 */
final class OrderedRangeOperator implements Operator {
  /** Look-ups of one in this many documents take a fraction of the time of a scan. */
  private static final int SCAN_PART = 16;

  /** The number of look-ups per matching row that do not count as wasted. */
  private static final int LOOKUPS_PER_ROW = 8;

  private final PlanNode.OrderedRange plan;
  private final ExecutionContext executionContext;
  private final RowComparator order;
  private final long size;
  private final long wasteMax;
  private final List<Part> parts = new ArrayList<>();

  /** The parts whose next row is not read yet. */
  private final Deque<Part> unread = new ArrayDeque<>();

  /** The other parts, by their next rows. A document can be in several parts. */
  private final NavigableMap<RowComparator.Entry, List<Part>> heads;

  private @Nullable Operator rest;
  private long lookups;
  private long matches;
  private long returned;

  private OrderedRangeOperator(
      PlanNode.OrderedRange plan, ExecutionContext executionContext, long size, long wasteMax) {
    this.plan = plan;
    this.executionContext = executionContext;
    this.size = size;
    this.wasteMax = size / 2 <= wasteMax ? Long.MAX_VALUE : wasteMax;
    this.order = new RowComparator(plan.sort().keysWithDocId(), executionContext);
    this.heads = new TreeMap<>(order);
  }

  /** Opens the ranges, or the plan's sort if they are unavailable or probably slower. */
  static Operator open(PlanNode.OrderedRange plan, ExecutionContext executionContext) {
    ReadCosts costs = executionContext.costs();
    if (costs.isSmallLookup(RowSelection.of(plan.sort()).input())) {
      return skip(plan, executionContext, SkippedRange.FEW_DOCUMENTS);
    }
    ReadCosts.Found other = costs.open(plan.collection(), plan.alternatives());
    if (other != null && other.size() <= CollectionRanges.FEW) {
      return skip(plan, executionContext, SkippedRange.SLOWER);
    }
    ReadCosts.Found own =
        costs.open(
            plan.collection(),
            new Ranges.Union(
                plan.parts().stream().<Ranges>map(it -> new Ranges.One(it.range())).toList()));
    if (own == null) {
      return skip(plan, executionContext, SkippedRange.NOT_SORTED);
    }
    long all =
        other == null && own.size() == RangeReader.UNKNOWN
            ? own.size()
            : executionContext.ranges(plan.collection()).collectionSize();
    long otherSize = other == null ? RangeReader.UNKNOWN : other.size();
    var operator =
        new OrderedRangeOperator(
            plan,
            executionContext,
            Math.min(own.size(), all),
            Math.min(all / SCAN_PART, otherSize));
    if (operator.isSlowerThan(otherSize) || !operator.openParts(own.readers())) {
      return skip(plan, executionContext, SkippedRange.SLOWER);
    }
    executionContext.noteRange(plan.parts().getFirst().range());
    return operator;
  }

  /**
   * Returns whether a whole other range needs fewer look-ups, if its documents are spread evenly.
   */
  private boolean isSlowerThan(long otherSize) {
    long wanted = plan.sort().rowsWanted();
    double partRead = wanted == 0 ? 1 : Math.min(1, wanted / (otherSize + 1.0));
    return otherSize < partRead * size && canSort(otherSize);
  }

  private boolean canSort(long rows) {
    return plan.sort().rowsWanted() > 0 || rows <= executionContext.budget().documentsLeft();
  }

  private boolean openParts(List<RangeReader> readers) {
    try {
      for (int i = 0; i < readers.size(); i++) {
        RangeReader.Groups groups = groups(readers.get(i), plan.parts().get(i).descending());
        if (groups == null) {
          return false;
        }
        parts.add(new Part(groups, plan.parts().get(i).condition()));
      }
      unread.addAll(parts);
      return true;
    } finally {
      if (parts.size() < readers.size()) {
        close();
      }
    }
  }

  private RangeReader.@Nullable Groups groups(RangeReader reader, List<Boolean> descending) {
    if (!descending.isEmpty()) {
      return reader.inOrder(descending);
    }
    DocumentCursor documents = executionContext.ranges(plan.collection()).union(List.of(reader));
    return documents == null ? null : RangeReader.Groups.of(documents, false);
  }

  private static Operator skip(
      PlanNode.OrderedRange plan, ExecutionContext executionContext, SkippedRange reason) {
    return executionContext.operators().fallBack(plan.sort(), new RootRow(), reason);
  }

  @Override
  public @Nullable Row next() {
    while (rest == null && !unread.isEmpty()) {
      Part part = unread.element();
      if (part.sorted.hasNext()) {
        heads.computeIfAbsent(part.sorted.next(), _ -> new ArrayList<>(1)).add(unread.remove());
      } else if (!part.groups.nextGroup()) {
        unread.remove();
      } else if (lookups - matches * LOOKUPS_PER_ROW > wasteMax
          && canSort((long) ((double) matches / lookups * size))) {
        close();
        rest =
            new LimitOperator(
                executionContext.operators().open(plan.sort(), new RootRow()),
                returned,
                Long.MAX_VALUE);
      } else {
        part.readGroup();
      }
    }
    if (rest != null) {
      return rest.next();
    }
    Map.Entry<RowComparator.Entry, List<Part>> first = heads.pollFirstEntry();
    if (first == null) {
      return null;
    }
    unread.addAll(first.getValue());
    returned++;
    return first.getKey().row;
  }

  @Override
  public void close() {
    for (Part part : parts) {
      part.rows.close();
      part.groups.close();
    }
    parts.clear();
    if (rest != null) {
      rest.close();
    }
  }

  /** One open range, with the sorted matches of its current group. */
  private final class Part {
    private final RangeReader.Groups groups;
    private final RowCondition condition;
    private final TopRows rows = TopRows.of(plan.sort(), order, executionContext.budget());
    private Iterator<RowComparator.Entry> sorted = Collections.emptyIterator();

    Part(RangeReader.Groups groups, RowCondition condition) {
      this.groups = groups;
      this.condition = condition;
    }

    void readGroup() {
      rows.close();
      lookups -= groups.lookups();
      Analysis analysis = executionContext.analysis();
      for (StoredDocument it = groups.next(); it != null; it = groups.next()) {
        if (analysis != null) {
          analysis.count("documentsRead", 1);
        }
        var row = new DocumentRow(it);
        if (executionContext.conditions().isMet(condition, row)) {
          matches++;
          rows.add(order.entry(row, 0));
        } else {
          executionContext.discarded().count();
        }
      }
      lookups += groups.lookups();
      sorted = rows.sorted().iterator();
    }
  }
}
