package io.defradb.query.plan;

import io.defradb.document.FieldKind;
import java.util.List;

/**
 * One output column of a query plan: a named member of each JSON result object, such as a stored
 * field, a computed value or nested objects.
 */
public sealed interface Output {
  /** Returns the key in the response. */
  String name();

  /** A stored field, copied from its CBOR. */
  record StoredField(String name, int index, FieldKind valueKind) implements Output {}

  record Computed(String name, Expression expression) implements Output {}

  record FixedText(String name, String text) implements Output {}

  /** A list of objects: the documents of a relation, the members of a group, or commits. */
  record Objects(String name, SelectPlan plan) implements Output {}

  /** One object or null: the document of a single relation. */
  record SingleObject(String name, SelectPlan plan) implements Output {}

  /** The {@code links} of a commit. */
  record Links(String name, List<Part> parts) implements Output {
    public Links {
      parts = List.copyOf(parts);
    }
  }

  /** The {@code signature} of a commit; null if it is unsigned. */
  record Signature(String name, List<Part> parts) implements Output {
    public Signature {
      parts = List.copyOf(parts);
    }
  }

  /**
   * A member of a link or signature.
   *
   * @param typeName the value if the field is {@code __typename}
   */
  record Part(String name, String field, String typeName) {}
}
