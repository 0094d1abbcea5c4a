package io.defradb.db.order;

import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.ValueRange;
import io.defradb.document.DocId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One order as a transaction sees it: the runs, and the entries that they lack. Not thread-safe.
 */
public final class OpenOrder {
  private final OrderDefinition definition;
  private final List<SortedEntries> lists;

  OpenOrder(OrderDefinition definition, List<SortedEntries> lists) {
    this.definition = definition;
    this.lists = lists;
  }

  /** Returns the number of entries, including outdated entries. */
  public long size() {
    return lists.stream().mapToLong(SortedEntries::size).sum();
  }

  /** Opens a range, given the look-up of an active document that the caller may read. */
  public RangeReader reader(ValueRange range, Function<DocId, Optional<StoredDocument>> documents) {
    return new IndexRangeReader(definition, lists, range, documents);
  }
}
