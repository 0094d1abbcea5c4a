package io.defradb.db.backup;

import io.defradb.db.backup.ImportedDocuments.Imported;
import io.defradb.document.DocId;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A map of document IDs, used to translate between old and new IDs during backup export and import,
 * that spills to disk when it grows large. The first entries are in memory, the others in a
 * temporary file. Not thread-safe.
 */
final class DocIdMap implements AutoCloseable {
  private static final int IN_MEMORY_MAX = BackupMemory.count(30_000, 512);

  private final Map<DocId, Imported> inMemory = new HashMap<>();
  private @Nullable DocIdFile onDisk;

  @Nullable Imported find(DocId name) throws IOException {
    Imported found = inMemory.get(name);
    return found == null && onDisk != null ? onDisk.find(name) : found;
  }

  /** Adds a document, unless there is one with the same name. */
  void add(DocId name, Imported document) throws IOException {
    if (inMemory.size() < IN_MEMORY_MAX) {
      inMemory.putIfAbsent(name, document);
    } else if (find(name) == null) {
      if (onDisk == null) {
        onDisk = DocIdFile.create();
      }
      onDisk.put(name, document);
    }
  }

  @Override
  public void close() throws IOException {
    if (onDisk != null) {
      onDisk.close();
    }
  }
}
