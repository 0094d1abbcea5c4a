package io.defradb.compare.run;

import io.defradb.connect.source.snapshot.DocumentLookup.State;

/**
 * The verdict on one document.
 *
 * @param reason a sentence for the operator, without values of the document
 * @param group the hub group that knows most about the document
 * @param state the document's state in that group
 */
public record Finding(String docId, Verdict verdict, String reason, String group, State state) {

  /** Returns whether the row is surplus although the node has no delete of its document. */
  boolean isAbsent() {
    return verdict == Verdict.SURPLUS && state == State.ABSENT;
  }

  /** Returns whether the source can send an event that corrects the row. */
  boolean isRepairable() {
    return switch (state) {
      case PRESENT, DELETED, ERASED -> true;
      case ABSENT -> isAbsent();
      case EVICTED, UNKNOWN -> false;
    };
  }
}
