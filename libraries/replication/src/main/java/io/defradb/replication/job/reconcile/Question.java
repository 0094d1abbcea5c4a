package io.defradb.replication.job.reconcile;

/** Something that this node asks a peer from time to time, in order to find what either lacks. */
public enum Question {
  /** The fingerprints of the subscribed and the replicated collections. */
  HEADS("Exchanging heads"),
  /** The documents of flows, and of replicators with a filter or with evictions. */
  CHECK("Checking a peer"),
  /** Whether a keeper still has what it has confirmed. */
  KEEPER("Asking a keeper"),
  /** Whether the peer shows the documents that it has stored without showing them. */
  UNAPPLIED("Rechecking documents"),
  /** The documents that the peer does not show, and that have reached it in another way. */
  PROBLEMS("Requesting problems"),
  /** Whether the peer has received rejected documents by another route. */
  REJECTED("Checking rejected documents"),
  /** Whether a hub has commits that count as withheld. */
  WITHHELD("Checking withheld commits"),
  /** The position at which a hub has the acknowledged commits. */
  CONFIRMATION("Confirming deliveries");

  final String taskName;

  Question(String taskName) {
    this.taskName = taskName;
  }

  /** Returns whether the question ends when the peer disconnects. */
  boolean needsConnection() {
    return this == HEADS || this == CHECK || this == KEEPER;
  }
}
