package io.defradb.db.write;

import io.defradb.db.keys.DocumentRecord;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.util.Collection;

/** Explains why a new document cannot have the DocID that is derived from its values. */
final class DuplicateErrors {
  private DuplicateErrors() {}

  /** Creates the error for a new document whose DocID a stored document has. */
  static DefraException explain(
      CollectionVersion collection,
      DocId docId,
      Collection<FieldInput.Written> fields,
      byte[] stored,
      ProtectedWrites protection) {
    DocumentRecord record = DocumentRecord.decodeValues(stored);
    if (record.isDeleted()) {
      return exists(ErrorCode.DOCUMENT_EXISTS, docId)
          .with(
              "Reason",
              "a deleted document was created with the same values, from which the ID is derived;"
                  + " let one value differ, such as a creation time");
    }
    if (!collection.fieldPolicies().isEmpty() && protection.mayDiffer(docId, fields, record)) {
      return exists(ErrorCode.INVALID_VALUE, docId)
          .with(
              "Reason",
              "the ID does not depend on fields with a read permission; let another value differ");
    }
    return exists(ErrorCode.DOCUMENT_EXISTS, docId);
  }

  static DefraException exists(ErrorCode code, DocId docId) {
    return new DefraException(code, "a document with the given ID already exists", "DocID", docId);
  }
}
