package io.defradb.benchmarks.compare;

/**
 * Counts the requests of a differential test of two nodes by outcome, such as equal errors or
 * different responses.
 */
final class ComparisonCounts {
  long sent;
  long refused;
  long broken;
  long varying;
  long differing;

  @Override
  public String toString() {
    return sent
        + " requests, "
        + refused
        + " rejected by both nodes, "
        + broken
        + " that failed on the reference, "
        + varying
        + " with varying responses of the reference, "
        + differing
        + " differences";
  }
}
