package io.defradb.cli.load;

import java.util.List;

/**
 * The flags that say what becomes of rows that the collection already has.
 *
 * @param match the fields that identify a row's document; empty = its IDs do
 * @param isUpsert whether changed rows update their documents
 * @param isSkipping whether stored rows are skipped without a question
 * @param isDryRun whether no row is sent, so that the node compares no keys
 * @param selectsRows whether flags say which lines of the file are rows
 * @param clearsProtected whether a null may remove the value of a protected field
 * @param isVerbatim whether a code is meant although a stored code has another notation
 */
public record RepeatChoices(
    List<String> match,
    boolean isUpsert,
    boolean isSkipping,
    boolean isDryRun,
    boolean selectsRows,
    boolean clearsProtected,
    boolean isVerbatim) {
  /** Drops a match of the generated IDs: they identify rows anyway, and new rows lack them. */
  RepeatChoices forTarget(Target target) {
    return match.equals(target.generated())
            && (target.key().isEmpty() || match.equals(target.key()))
        ? new RepeatChoices(
            List.of(), isUpsert, isSkipping, isDryRun, selectsRows, clearsProtected, isVerbatim)
        : this;
  }
}
