package io.defradb.crdt;

/** Marks a document as active or deleted. A deleted document never becomes active again. */
public enum DocumentStatus {
  ACTIVE,
  DELETED;

  /** Returns the status after {@code delta}. The order of deltas does not matter. */
  public DocumentStatus merge(Delta.Composite delta) {
    return delta.isDelete() ? DELETED : this;
  }
}
