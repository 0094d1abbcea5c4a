package io.defradb.request;

/**
 * An item that a parsed GraphQL query selects for each result, such as a field, a nested query or
 * an aggregate, with its response key.
 */
public sealed interface Selection
    permits Selection.Field, Select, CommitSelect, Aggregate, Similarity, TypeName {
  String responseName();

  /**
   * A stored value: a field of the collection or of a commit, {@code _docID} or {@code _deleted}.
   */
  record Field(String responseName, String name) implements Selection {}
}
