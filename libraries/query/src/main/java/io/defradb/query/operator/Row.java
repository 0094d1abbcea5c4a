package io.defradb.query.operator;

import io.defradb.db.StoredDocument;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.query.plan.Relation;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Base class of the rows that query operators pass to each other: a document, a view row, a commit,
 * or a group of these. It caches computed values in numbered slots. Not thread-safe.
 */
abstract class Row {
  private Value @Nullable [] slots;
  private int holders;
  private long countedBytes;

  /**
   * Returns a field.
   *
   * @param index for documents and view rows the position in the collection's fields, for commits
   *     the ordinal of {@code plan.CommitField}
   */
  abstract Value value(int index);

  /** Writes a field as JSON. */
  abstract void writeValue(int index, FieldKind kind, JsonWriter out);

  /** Returns the approximate number of bytes that the row holds. */
  abstract long heldBytes();

  /**
   * Notes that an operator keeps the row, and returns the bytes to count. A shared row counts once.
   */
  final long hold() {
    if (holders++ > 0) {
      return Long.BYTES;
    }
    countedBytes = heldBytes();
    return countedBytes;
  }

  /** Undoes {@link #hold}, and returns the bytes to give back. */
  final long release() {
    return --holders > 0 ? Long.BYTES : countedBytes;
  }

  /** Returns the last member of a group, or else this row. */
  Row member() {
    return this;
  }

  /**
   * Returns the rows assigned to a group for one selection of its members; empty for other rows.
   */
  List<Row> assigned(int slot) {
    return List.of();
  }

  /** Returns the related rows that a view row contains. */
  List<Row> embedded(Relation relation) {
    return List.of();
  }

  /** Returns the document, for a group that of its last member; null for a commit. */
  @Nullable StoredDocument document() {
    return null;
  }

  /** Returns the commit, for a group that of its last member; null for a document. */
  @Nullable CommitRow commit() {
    return null;
  }

  /** Returns the DocID, or throws if the row is not a document. */
  final DocId docId() {
    StoredDocument document = document();
    if (document == null) {
      throw new IllegalStateException("a commit has no document row");
    }
    return document.docId();
  }

  final @Nullable Value slot(int slot) {
    Value[] filled = slots;
    return filled == null || slot >= filled.length ? null : filled[slot];
  }

  final void fill(int slot, Value value) {
    Value[] filled = slots;
    if (filled == null) {
      filled = new Value[slot + 1];
    } else if (slot >= filled.length) {
      filled = Arrays.copyOf(filled, slot + 1);
    }
    filled[slot] = value;
    slots = filled;
  }
}
