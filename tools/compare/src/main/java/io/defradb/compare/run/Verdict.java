package io.defradb.compare.run;

/** The outcome for one document. The names are part of the JSON output and of the metrics. */
public enum Verdict {
  /** The row has the commit and the values of the document. */
  EQUAL,
  /** The document has changed during the comparison, and the table has such a later commit. */
  NEWER,
  /** The node has evicted the document, and its marker names the row's commit. */
  EVICTED,
  /** The node cannot say whether the row is right. */
  UNVERIFIABLE,
  /** The row differs, but the table was still catching up when the time ran out. */
  PENDING,
  MISSING,
  STALE,
  SURPLUS;

  public boolean isDifference() {
    return this == MISSING || this == STALE || this == SURPLUS;
  }
}
