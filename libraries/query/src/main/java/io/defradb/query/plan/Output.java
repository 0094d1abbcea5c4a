package io.defradb.query.plan;

import io.defradb.document.FieldKind;
import java.util.List;

/**
 * One output column of a query plan: a named member of each JSON result object, such as a stored
 * field, a computed value or nested objects.
 */
public sealed interface Output {
  /** The kinds of outputs, for exhaustive switches. */
  enum Kind {
    FIELD,
    VALUE,
    TEXT,
    OBJECTS,
    OBJECT,
    LINKS,
    SIGNATURE
  }

  Kind kind();

  /** Returns the key in the response. */
  String name();

  /** A stored field, copied from its CBOR. */
  record StoredField(String name, int index, FieldKind valueKind) implements Output {
    @Override
    public Kind kind() {
      return Kind.FIELD;
    }
  }

  record Computed(String name, Expression expression) implements Output {
    @Override
    public Kind kind() {
      return Kind.VALUE;
    }
  }

  record FixedText(String name, String text) implements Output {
    @Override
    public Kind kind() {
      return Kind.TEXT;
    }
  }

  /** A list of objects: the documents of a relation, the members of a group, or commits. */
  record Objects(String name, SelectPlan plan) implements Output {
    @Override
    public Kind kind() {
      return Kind.OBJECTS;
    }
  }

  /** One object or null: the document of a single relation. */
  record SingleObject(String name, SelectPlan plan) implements Output {
    @Override
    public Kind kind() {
      return Kind.OBJECT;
    }
  }

  /** The {@code links} of a commit. */
  record Links(String name, List<Part> parts) implements Output {
    public Links {
      parts = List.copyOf(parts);
    }

    @Override
    public Kind kind() {
      return Kind.LINKS;
    }
  }

  /** The {@code signature} of a commit; null if it is unsigned. */
  record Signature(String name, List<Part> parts) implements Output {
    public Signature {
      parts = List.copyOf(parts);
    }

    @Override
    public Kind kind() {
      return Kind.SIGNATURE;
    }
  }

  /**
   * A member of a link or signature.
   *
   * @param typeName the value if the field is {@code __typename}
   */
  record Part(String name, String field, String typeName) {}
}
