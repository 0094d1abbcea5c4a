package io.defradb.compare.run;

import java.util.List;

/**
 * The outcome of comparing one table with one node of each hub group.
 *
 * @param resent the number of documents that a repair has requested
 * @param notes sentences about what was not compared
 * @param error why the comparison has failed; empty if it has not
 */
public record Result(
    String collection,
    String table,
    List<String> nodes,
    Tally tally,
    long resent,
    List<String> notes,
    String error) {

  /** The summaries of a result, from the best to the one that needs attention first. */
  public enum Status {
    EQUAL(0),
    UNVERIFIED(3),
    FAILED(2),
    DIFFERENT(1);

    private final int exitCode;

    Status(int exitCode) {
      this.exitCode = exitCode;
    }

    public int exitCode() {
      return exitCode;
    }
  }

  public static Result failed(String collection, String table, List<String> nodes, String error) {
    return new Result(collection, table, nodes, new Tally(), 0, List.of(), error);
  }

  public Status status() {
    if (!error.isEmpty()) {
      return Status.FAILED;
    }
    if (tally.differences() > 0) {
      return Status.DIFFERENT;
    }
    return tally.count(Verdict.UNVERIFIABLE) > 0 ? Status.UNVERIFIED : Status.EQUAL;
  }
}
