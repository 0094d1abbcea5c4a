package io.defradb.cli.load;

import io.defradb.file.DiskMap;
import java.io.Closeable;
import java.io.IOException;

/** Counts the documents that have the values of rows more often than the file has them. */
final class SurplusCopies implements Closeable {
  /** Maps values to the numbers of their rows and documents. */
  private final DiskMap counts;

  private long count;

  SurplusCopies(long expectedRows) throws IOException {
    this.counts = new DiskMap(2, expectedRows);
  }

  /** Adds a row. All rows come before the first document. */
  void addRow(Digest values) throws IOException {
    counts.put(values, counts.get(values)[0] + 1, 0);
  }

  void addDocument(Digest values) throws IOException {
    long[] known = counts.get(values);
    if (known[0] > known[1]) {
      counts.put(values, known[0], known[1] + 1);
    } else if (known[0] > 0) {
      count++;
    }
  }

  long count() {
    return count;
  }

  @Override
  public void close() throws IOException {
    counts.close();
  }
}
