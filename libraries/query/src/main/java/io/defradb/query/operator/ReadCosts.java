package io.defradb.query.operator;

import io.defradb.db.CollectionRanges;
import io.defradb.db.RangeReader;
import io.defradb.db.ValueRange;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Ranges;
import io.defradb.query.plan.RowSelection;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates how many documents plans read, and chooses among their ranges while a query runs. */
final class ReadCosts {
  /** A scan reads this many documents in the time in which a range is opened. */
  private static final int RANGE_COST = 8;

  private final ExecutionContext executionContext;

  /** Open ranges that together contain all matches, and the sum of their sizes. */
  record Found(List<ValueRange> ranges, List<RangeReader> readers, long size) {}

  ReadCosts(ExecutionContext executionContext) {
    this.executionContext = executionContext;
  }

  /** Opens the available options, smallest first. It stops at an option with few documents. */
  List<Found> options(CollectionVersion collection, Ranges.Choice choice) {
    List<Found> options = new ArrayList<>();
    for (Ranges option : choice.options()) {
      Found found = open(collection, option);
      if (found != null) {
        options.add(found);
        if (found.size <= CollectionRanges.FEW) {
          break;
        }
      }
    }
    options.sort(Comparator.comparingLong(Found::size));
    return options;
  }

  /**
   * Returns {@code null} if a range is not available, or the ranges are too many for the
   * collection.
   */
  @Nullable Found open(CollectionVersion collection, Ranges ranges) {
    CollectionRanges indexes = executionContext.ranges(collection);
    return switch (ranges) {
      case Ranges.One(ValueRange range) -> {
        executionContext.transaction().check();
        RangeReader reader = indexes.open(range);
        yield reader == null ? null : new Found(List.of(range), List.of(reader), reader.size());
      }
      case Ranges.Choice choice -> options(collection, choice).stream().findFirst().orElse(null);
      case Ranges.Union(var parts) -> union(collection, indexes, parts);
    };
  }

  private @Nullable Found union(
      CollectionVersion collection, CollectionRanges indexes, List<Ranges> parts) {
    if (parts.size() > CollectionRanges.FEW
        && parts.size() > indexes.collectionSize() / RANGE_COST) {
      return null;
    }
    List<ValueRange> opened = new ArrayList<>();
    List<RangeReader> readers = new ArrayList<>();
    for (Ranges part : parts) {
      Found found = open(collection, part);
      if (found == null) {
        return null;
      }
      opened.addAll(found.ranges);
      readers.addAll(found.readers);
    }
    return new Found(opened, readers, RangeReader.size(readers));
  }

  /** Returns whether an equality finds so few documents that opening a range would cost more. */
  boolean isSmallLookup(PlanNode leaf) {
    PlanNode plain = leaf instanceof PlanNode.IndexRange range ? range.fallback() : leaf;
    return plain instanceof PlanNode.IndexLookup lookup
        && lookup.values().size() == 1
        && executionContext
            .documents()
            .hasAtMost(lookup.collection(), lookup.index(), lookup.values(), CollectionRanges.FEW);
  }

  /** Estimates the documents that a plan over a collection reads if no limit ends it. */
  long of(PlanNode plan) {
    PlanNode leaf = RowSelection.of(plan).input();
    return switch (leaf) {
      case PlanNode.KeyLookup _ -> 1;
      case PlanNode _ when isSmallLookup(leaf) -> 1;
      case PlanNode.DocIdLookup lookup -> lookup.docIds().size();
      case PlanNode.IndexLookup(var collection, var index, var values) ->
          size(
              collection,
              new Ranges.One(
                  ValueRange.of(collection, ValueRange.fieldsOf(collection, index), values)));
      case PlanNode.IndexRange range -> size(range.collection(), range.ranges());
      case PlanNode.OrderedRange ordered -> of(ordered.sort());
      case PlanNode.SemiJoin join -> of(executionContext.semiJoins().choose(join));
      case PlanNode.Scan scan -> executionContext.ranges(scan.collection()).collectionSize();
      default -> RangeReader.UNKNOWN;
    };
  }

  private long size(CollectionVersion collection, Ranges ranges) {
    Found found = open(collection, ranges);
    return found == null || found.size == RangeReader.UNKNOWN
        ? executionContext.ranges(collection).collectionSize()
        : found.size;
  }
}
