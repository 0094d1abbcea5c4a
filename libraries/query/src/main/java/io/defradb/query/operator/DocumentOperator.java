package io.defradb.query.operator;

import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import org.jspecify.annotations.Nullable;

/**
 * The query operator that returns the documents of a storage cursor, such as a collection scan, as
 * rows.
 */
final class DocumentOperator implements Operator {
  private final DocumentCursor cursor;

  DocumentOperator(DocumentCursor cursor) {
    this.cursor = cursor;
  }

  @Override
  public @Nullable Row next() {
    StoredDocument document = cursor.next();
    return document == null ? null : new DocumentRow(document);
  }

  @Override
  public void close() {
    cursor.close();
  }
}
