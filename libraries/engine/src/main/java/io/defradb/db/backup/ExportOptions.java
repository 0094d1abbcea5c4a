package io.defradb.db.backup;

/**
 * The choices of an export.
 *
 * @param isPretty whether JSON is indented
 * @param isPartial whether the export may leave something out
 */
public record ExportOptions(Content content, boolean isPretty, boolean isPartial) {
  /** The content of a file. */
  public enum Content {
    /** JSON with the current values, and with the commits that an import merges. */
    VALUES_AND_COMMITS,
    /** JSON with only the current values, from which an import creates new documents. */
    VALUES,
    /** A CAR file with only the commits. */
    COMMITS
  }
}
