package io.defradb.cli.load;

import io.defradb.document.Value;
import io.defradb.file.DiskMap;
import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Finds out whether an earlier import has given the generated IDs of a file to other rows of it.
 * These IDs count the rows from the first that is read, and flags such as {@code --skip} choose it.
 */
final class ReusedIds implements Closeable {
  private final Target target;
  private final List<String> fields;

  /** Maps the generated IDs of a row to its values and to the DocID that it would get. */
  private final DiskMap rows;

  private final DiskMap contents;
  private boolean hasOwnRow;
  private boolean hasOtherRow;
  private boolean hasUnknownRow;

  ReusedIds(FileSurvey.Result survey) throws IOException {
    this.target = survey.target();
    this.fields = survey.isCsv() ? target.generatedIdentity() : List.of();
    this.rows = new DiskMap(4, fields.isEmpty() ? 0 : survey.rows());
    this.contents = new DiskMap(1, fields.isEmpty() ? 0 : survey.rows());
  }

  /** Adds a row. All rows come before the first document. */
  void addRow(Draft row, Digest values) throws IOException {
    if (!fields.isEmpty() && !row.generated().isEmpty()) {
      Digest origin = Digest.ofDocId(target.docId(row::value));
      rows.put(
          Digest.of(fields, row::value), values.high(), values.low(), origin.high(), origin.low());
      contents.put(values, 1);
    }
  }

  void addDocument(String docId, Function<String, Value> stored, Digest values) throws IOException {
    if (fields.isEmpty()) {
      return;
    }
    long[] row = rows.get(Digest.of(fields, stored));
    if (Arrays.stream(row).allMatch(it -> it == 0)) {
      return;
    }
    // The DocID of a key does not show from which values its document was created.
    boolean isCreatedFromRow =
        target.key().isEmpty() && new Digest(row[2], row[3]).equals(Digest.ofDocId(docId));
    if (isCreatedFromRow || new Digest(row[0], row[1]).equals(values)) {
      hasOwnRow = true;
    } else if (contents.get(values)[0] > 0) {
      hasOtherRow = true;
    } else {
      hasUnknownRow = true;
    }
  }

  /**
   * Returns whether the IDs could pair rows with the documents of other rows.
   *
   * @param selectsRows whether flags leave out a part of the file, from which a document could be
   */
  boolean isFound(boolean selectsRows) {
    return hasOtherRow || (selectsRows && hasUnknownRow && (target.key().isEmpty() || !hasOwnRow));
  }

  @Override
  public void close() throws IOException {
    try (rows) {
      contents.close();
    }
  }
}
