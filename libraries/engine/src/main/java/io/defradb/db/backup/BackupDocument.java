package io.defradb.db.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One document read from a JSON backup file: its collection, its field values, and its document IDs
 * before and after the import.
 *
 * @param formerId its DocID on the exporting node; {@code null}: unknown
 * @param newId the DocID derived from its values, which other documents of the file use to refer to
 *     it; {@code null}: unknown
 * @param fields all other members
 * @param line line of the file in which the document begins, from 1
 * @param position of the document in the file, in bytes
 */
record BackupDocument(
    String collection,
    @Nullable DocId formerId,
    @Nullable DocId newId,
    ObjectNode fields,
    int line,
    long position) {
  private static final String FORMER_ID = "_docID";
  private static final String NEW_ID = "_docIDNew";

  /** Context keys of errors that contain a DocID. */
  private static final Set<String> DOC_ID_KEYS = Set.of("DocID", "DocumentID");

  static BackupDocument of(String collection, ObjectNode document, int line, long position) {
    DocId formerId = docId(document, FORMER_ID);
    DocId newId = docId(document, NEW_ID);
    return new BackupDocument(collection, formerId, newId, document, line, position);
  }

  static boolean isId(String member) {
    return member.equals(FORMER_ID) || member.equals(NEW_ID);
  }

  private static @Nullable DocId docId(ObjectNode document, String member) {
    String text = document.path(member).asText("");
    document.remove(member);
    return text.isEmpty() ? null : new DocId(text);
  }

  /** Returns the DocID that references within the file use for this document, or {@code null}. */
  @Nullable DocId name() {
    return newId == null ? formerId : newId;
  }

  /**
   * Adds the DocID by which the file identifies this document, and its line in a file with several.
   * A failure that already contains a DocID stays unchanged, because clients of the Go node compare
   * its text.
   */
  DefraException named(DefraException failure) {
    boolean isNamed = failure.getCause() instanceof DefraException cause && isTellingDocId(cause);
    if (isNamed) {
      return failure;
    }
    DefraException named = formerId == null ? failure : failure.with("Document", formerId.text());
    // An unknown field is found by its name, and clients compare that text, too.
    return line > 1 && failure.code() != ErrorCode.FIELD_NOT_FOUND
        ? named.with("Line", line)
        : named;
  }

  private static boolean isTellingDocId(DefraException failure) {
    return failure.context().keySet().stream().anyMatch(DOC_ID_KEYS::contains);
  }

  /** Returns whether {@code other} is this document's DocID on the exporting node. */
  boolean isOf(DocId other) {
    return other.equals(formerId == null ? newId : formerId);
  }
}
