package io.defradb.db.backup;

import io.defradb.document.DocId;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records the ID that each document of a backup file gets during import, so that foreign keys in
 * the file can be translated to the new IDs. Not thread-safe.
 */
final class ImportedDocuments implements AutoCloseable {
  private final Map<DocId, Imported> uncommitted = new HashMap<>();
  private final Map<DocId, Imported> uncommittedMoved = new HashMap<>();
  private final DocIdMap byName = new DocIdMap();

  /** Documents whose DocID on this node differs from their name, by that DocID. */
  private final DocIdMap moved = new DocIdMap();

  private boolean hasMoved;

  /**
   * An imported document.
   *
   * @param docId its DocID on this node
   * @param formerId its DocID on the exporting node; its name if that is unknown
   */
  record Imported(DocId docId, DocId formerId) {}

  @Nullable Imported find(DocId name) throws IOException {
    Imported found = uncommitted.get(name);
    return found == null ? byName.find(name) : found;
  }

  /** Returns the document of the file that was created with {@code docId} on this node. */
  @Nullable Imported findCreated(DocId docId) throws IOException {
    Imported named = find(docId);
    if (named != null && named.docId().equals(docId)) {
      return named;
    }
    Imported found = uncommittedMoved.get(docId);
    return found == null ? moved.find(docId) : found;
  }

  /**
   * Adds a document until {@link #discard}, or permanently after {@link #keep}. The first one of a
   * name is kept.
   */
  void add(DocId name, Imported imported) throws IOException {
    if (find(name) == null) {
      uncommitted.put(name, imported);
    }
    if (!name.equals(imported.docId())) {
      uncommittedMoved.putIfAbsent(imported.docId(), imported);
    }
  }

  /** Removes the documents added last, because their transaction was discarded. */
  void discard() {
    uncommitted.clear();
    uncommittedMoved.clear();
  }

  /** Keeps the documents added last, because their transaction was stored. */
  void keep() throws IOException {
    for (Map.Entry<DocId, Imported> added : uncommitted.entrySet()) {
      hasMoved |= !added.getKey().equals(added.getValue().docId());
      byName.add(added.getKey(), added.getValue());
    }
    for (Map.Entry<DocId, Imported> added : uncommittedMoved.entrySet()) {
      moved.add(added.getKey(), added.getValue());
    }
    discard();
  }

  /** Returns whether a stored document has another DocID than the references to it in the file. */
  boolean hasMoved() {
    return hasMoved;
  }

  @Override
  public void close() throws IOException {
    try (moved) {
      byName.close();
    }
  }
}
