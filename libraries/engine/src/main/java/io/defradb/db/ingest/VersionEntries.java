package io.defradb.db.ingest;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.ingest.SourceEntries.Entry;
import io.defradb.document.DocId;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Deletes the versions that ingest has stored for a collection's rows when their documents are
 * removed from the node. A version is a value of its document.
 *
 * @param collection the short ID of the collection
 */
public record VersionEntries(LocalState local, int collection) {
  static final char FIELDS = 'f';
  static final char DELETE = 'v';
  static final char OUTDATED_DELETE = 'w';
  static final char DELETED_KEY = 'r';

  /** Deletes the versions of a document's fields. */
  public void forgetFields(DocId docId) {
    take(key(FIELDS, docId.text()));
  }

  /** Deletes the record of the last delete of an erased document's key. */
  public void forgetDelete(DocId docId) {
    String keyId = take(key(DELETED_KEY, docId.text()));
    for (char type : List.of(DELETE, OUTDATED_DELETE)) {
      delete(key(type, keyId.isEmpty() ? docId.text() : keyId, ""), Integer.MAX_VALUE);
    }
  }

  /** Deletes at most {@code max} entries about deleted rows, and returns whether more may exist. */
  public boolean forgetDeletes(int max) {
    int left = max;
    for (char type : List.of(DELETE, OUTDATED_DELETE, DELETED_KEY)) {
      left -= left == 0 ? 0 : delete(key(type), left);
    }
    return left == 0;
  }

  /** Deletes an entry, and returns its value; an empty string if there was none. */
  private String take(byte[] key) {
    byte[] value = local.get(Space.INGEST_SOURCE, key);
    if (value == null) {
      return "";
    }
    local.delete(Space.INGEST_SOURCE, key);
    return new String(value, StandardCharsets.UTF_8);
  }

  private int delete(byte[] prefix, int max) {
    List<LocalState.Entry> found = local.list(Space.INGEST_SOURCE, prefix, max);
    found.forEach(entry -> local.delete(Space.INGEST_SOURCE, entry.key()));
    return found.size();
  }

  private byte[] key(char type, String... names) {
    return new Entry(collection, type, List.of(names)).bytes();
  }
}
