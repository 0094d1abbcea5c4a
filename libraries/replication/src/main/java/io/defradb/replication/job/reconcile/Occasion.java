package io.defradb.replication.job.reconcile;

import java.util.List;

/** An event after which a peer may have other data than this node assumes. */
public enum Occasion {
  /** The peer has connected, and has the head exchange. */
  IDENTIFIED(Question.HEADS),
  /**
   * The peer can be checked, or a commit or a lost state has returned, or one side has removed a
   * collection, or a new flow may have ended what the last check has found.
   */
  DOUBT(Question.CHECK),
  /** The peer has changed a document whose withheld write may hide that change. */
  CONFLICT(Question.CHECK),
  /** A keeper has connected, or has announced a removal, or has not responded. */
  KEEPER_IN_DOUBT(Question.KEEPER),
  /** A replicator has started, or its peer has connected. */
  REPLICATOR_STARTED(Question.UNAPPLIED, Question.PROBLEMS),
  /** The peer has stored a document and does not show it. */
  NOT_SHOWN(Question.UNAPPLIED),
  /** The peer has rejected a document. */
  REJECTION(Question.REJECTED),
  /** The flows or the log have changed, so further commits may count as withheld. */
  FLOWS_OR_LOG_CHANGED(Question.WITHHELD),
  /** The log has commits that the hub has not confirmed. */
  UNCONFIRMED(Question.CONFIRMATION),
  /** A check after a restart would have to name many commits, or a hub has a new run. */
  FAR_AHEAD(Question.CONFIRMATION);

  @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
  final List<Question> questions;

  Occasion(Question... questions) {
    this.questions = List.of(questions);
  }
}
