package io.defradb.cli.load;

import io.defradb.file.DiskMap;
import java.io.Closeable;
import java.io.IOException;

/** Pairs rows with documents that have equal values. Each document stands for one row only. */
final class EqualRows implements Closeable {
  /** Maps values to the numbers of their rows and documents. */
  private final DiskMap counts;

  private long rows;
  private long documents;
  private long pairs;

  EqualRows(long expectedRows) throws IOException {
    this.counts = new DiskMap(2, expectedRows);
  }

  /** Adds a row. All rows come before the first document. */
  void addRow(Digest values) throws IOException {
    rows++;
    change(values, counts.get(values), 1, 0);
  }

  /** Removes a row whose document was found by an ID. */
  void removeRow(Digest values) throws IOException {
    long[] count = counts.get(values);
    if (count[0] > 0) {
      rows--;
      change(values, count, -1, 0);
    }
  }

  /** Adds a document, and returns whether a row has its values. */
  boolean addDocument(Digest values) throws IOException {
    documents++;
    long[] count = counts.get(values);
    if (count[0] > 0) {
      change(values, count, 0, 1);
    }
    return count[0] > 0;
  }

  /** Uses up a document with these values, and returns false if none is left. */
  boolean take(Digest values) throws IOException {
    long[] count = counts.get(values);
    if (count[1] > 0) {
      counts.put(values, count[0], count[1] - 1);
    }
    return count[1] > 0;
  }

  private void change(Digest values, long[] count, int moreRows, int moreDocuments)
      throws IOException {
    pairs += Math.min(count[0] + moreRows, count[1] + moreDocuments) - Math.min(count[0], count[1]);
    counts.put(values, count[0] + moreRows, count[1] + moreDocuments);
  }

  long pairs() {
    return pairs;
  }

  long unpairedRows() {
    return rows - pairs;
  }

  long unpairedDocuments() {
    return documents - pairs;
  }

  @Override
  public void close() throws IOException {
    counts.close();
  }
}
