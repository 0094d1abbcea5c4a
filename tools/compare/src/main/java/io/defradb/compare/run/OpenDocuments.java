package io.defradb.compare.run;

import io.defradb.compare.row.Row;
import io.defradb.compare.row.SortedRows;
import io.defradb.compare.table.LakeTable;
import io.defradb.connect.source.snapshot.DocumentLookup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the documents on which the verdict is not final, and judges them again with each reading of
 * the table. Their rows are on the disk, so any number of documents can be open.
 */
final class OpenDocuments implements AutoCloseable {
  private final Judge judge;
  private final Tally decided = new Tally();
  private Tally open = new Tally();
  private SortedRows rows = new SortedRows();
  private long rowsWithOmissions;
  private boolean hasProgressed;

  OpenDocuments(Judge judge) {
    this.judge = judge;
  }

  /** Judges all rows of the table and of the nodes. */
  void judgeAll(SortedRows all) throws InterruptedException {
    judge(all, true);
  }

  /**
   * Judges the open documents by a later reading. Returns whether the table is catching up: it has
   * received changes from before the consistent point.
   */
  boolean judgeAgain(LakeTable.Reading table) throws IOException, InterruptedException {
    try (SortedRows former = rows) {
      Set<String> docIds = new HashSet<>();
      for (Verdict verdict : Verdict.values()) {
        open.findings(verdict).forEach(finding -> docIds.add(finding.docId()));
      }
      boolean areAllNamed = docIds.size() == open.total();
      table.scan(docId -> !areAllNamed || docIds.contains(Row.cut(docId)), former::add);
      rows = new SortedRows();
      open = new Tally();
      hasProgressed = false;
      judge(former, false);
      return hasProgressed;
    }
  }

  private void judge(SortedRows all, boolean isFirst) throws InterruptedException {
    List<DocumentRows> doubtful = new ArrayList<>();
    SortedRows.Cursor cursor = all.sorted();
    Row next = cursor.get();
    while (next != null) {
      var document = new DocumentRows(next.docId());
      while (next != null && next.docId().equals(document.docId)) {
        document.add(next);
        next = cursor.get();
      }
      if ((isFirst || document.wasOpen()) && !acceptIfEqual(document)) {
        doubtful.add(document);
      }
      if (doubtful.size() == DocumentLookup.DOCUMENTS_MAX
          || (next == null && !doubtful.isEmpty())) {
        decide(doubtful);
        doubtful.clear();
      }
    }
  }

  private boolean acceptIfEqual(DocumentRows document) {
    Row row = document.row;
    if (row != null && judge.isEqual(document)) {
      decided.add(Verdict.EQUAL);
      rowsWithOmissions += row.hasOmittedValues() ? 1 : 0;
    } else if (row != null || document.isAtNode()) {
      return false;
    }
    hasProgressed = true;
    return true;
  }

  private void decide(List<DocumentRows> documents) throws InterruptedException {
    List<Judge.Decision> decisions = judge.decide(documents);
    for (int i = 0; i < documents.size(); i++) {
      DocumentRows document = documents.get(i);
      Finding finding = decisions.get(i).finding();
      hasProgressed |= document.hasMoved() && finding.verdict() != Verdict.NEWER;
      if (decisions.get(i).isFinal()) {
        decided.add(finding);
      } else {
        open.add(finding);
        document.expected.forEach(rows::add);
        if (document.hasMarker) {
          rows.add(Row.ofMarker(document.docId));
        }
        Row row = document.row;
        if (row != null) {
          rows.add(row.asEarlier());
        }
      }
    }
  }

  Tally decided() {
    return decided;
  }

  /** Returns the verdicts of the last reading on the open documents. */
  Tally open() {
    return open;
  }

  long rowsWithOmissions() {
    return rowsWithOmissions;
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
