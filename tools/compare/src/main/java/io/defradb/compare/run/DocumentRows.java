package io.defradb.compare.run;

import io.defradb.compare.row.Row;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the rows that the nodes and the table have for one DocID. */
final class DocumentRows {
  final String docId;

  /** The document at the consistent point, from each hub group that has it. */
  final List<Row> expected = new ArrayList<>(1);

  @Nullable Row row;
  long rowCount;
  boolean hasMarker;
  private @Nullable Row earlier;

  DocumentRows(String docId) {
    this.docId = docId;
  }

  void add(Row next) {
    switch (next.side()) {
      case NODE -> expected.add(next);
      case MARKER -> hasMarker = true;
      case EARLIER -> earlier = next;
      case TABLE -> {
        rowCount++;
        if (row == null || next.seq() > row.seq()) {
          row = next;
        }
      }
    }
  }

  /** Returns whether a node has the document or its marker. */
  boolean isAtNode() {
    return hasMarker || !expected.isEmpty();
  }

  /** Returns whether the previous reading has left this document undecided. */
  boolean wasOpen() {
    return earlier != null || isAtNode();
  }

  /** Returns whether the table has received an event for it since the previous reading. */
  boolean hasMoved() {
    if (row == null || earlier == null) {
      return row != null || earlier != null;
    }
    return !row.hasEventOf(earlier);
  }
}
