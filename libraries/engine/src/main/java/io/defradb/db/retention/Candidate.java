package io.defradb.db.retention;

import io.defradb.db.CommitReader.Tip;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A document, or some of its commits, that a rule has selected. Not thread-safe. */
final class Candidate {
  final DocId docId;
  final boolean isCut;

  /** The log values to cut, or the last value of a document to evict; ascending. */
  final List<Long> seqs = new ArrayList<>();

  /** The state that must be confirmed. */
  Tip tip;

  /**
   * The last changes of the fields in that state, which a cut keeps. Later commits may be
   * undelivered, and a filter needs these values to tell whether they were made within it.
   */
  List<Cid> fieldHeads = List.of();

  /** The estimated bytes that the removal frees. */
  long bytes;

  /** Whether the only head of a document to evict is unsigned. */
  boolean isUnsigned;

  /** Whether this node has made the commit of the last selected entry. */
  boolean isOwn;

  /** The time of the last selected entry. */
  long epochSecond;

  /** Whether the outcome relies on the promises of the selection. */
  boolean isPromised;

  /** The keepers that have confirmed it, if others have not. */
  List<String> onlyKeepers = List.of();

  /** {@code null} until it is decided. */
  @Nullable Outcome outcome;

  /** Whether the candidate may be removed. */
  sealed interface Outcome {}

  /** See {@link Confirmation.Verdict}. */
  record Confirmed(boolean isDelivered, boolean isWhole) implements Outcome {}

  /** {@code isBlocking} is true if later entries of the log wait for the same reason. */
  record Waiting(String reason, boolean isBlocking) implements Outcome {}

  Candidate(DocId docId, Tip tip, boolean isCut) {
    this.docId = docId;
    this.tip = tip;
    this.isCut = isCut;
  }
}
