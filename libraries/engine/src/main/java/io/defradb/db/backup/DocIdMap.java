package io.defradb.db.backup;

import io.defradb.db.backup.ImportedDocuments.Imported;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.file.DiskMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A map of document IDs, used to translate between old and new IDs during backup export and import,
 * that spills to disk when it grows large. The first entries are in memory, the others in a
 * temporary file. Not thread-safe.
 */
final class DocIdMap implements AutoCloseable {
  private static final int IN_MEMORY_MAX = BackupMemory.count(30_000, 512);
  private static final int EXPECTED_ON_DISK = 1 << 16;

  private final int inMemoryMax;
  private final Map<DocId, Imported> inMemory = new HashMap<>();
  private @Nullable DiskMap onDisk;

  private record Uuid(long high, long low) implements DiskMap.Key {
    /** Returns the UUID in a DocID; {@code null} if the DocID is not in canonical form. */
    static @Nullable Uuid of(DocId docId) {
      byte[] bytes = DocumentKey.uuid(docId);
      return bytes == null
          ? null
          : new Uuid(ByteBuffer.wrap(bytes).getLong(), ByteBuffer.wrap(bytes).getLong(Long.BYTES));
    }
  }

  DocIdMap() {
    this(IN_MEMORY_MAX);
  }

  DocIdMap(int inMemoryMax) {
    this.inMemoryMax = inMemoryMax;
  }

  @Nullable Imported find(DocId name) throws IOException {
    Imported found = inMemory.get(name);
    if (found != null || onDisk == null || !(Uuid.of(name) instanceof Uuid key)) {
      return found;
    }
    long[] ids = onDisk.get(key);
    return ids[0] == 0 && ids[1] == 0
        ? null
        : new Imported(
            DocumentKey.docId(new UUID(ids[0], ids[1])),
            DocumentKey.docId(new UUID(ids[2], ids[3])));
  }

  /** Adds a document, unless there is one with the same name. */
  void add(DocId name, Imported document) throws IOException {
    if (inMemory.size() < inMemoryMax) {
      inMemory.putIfAbsent(name, document);
    } else if (find(name) == null
        && Uuid.of(name) instanceof Uuid key
        && Uuid.of(document.docId()) instanceof Uuid docId
        && Uuid.of(document.formerId()) instanceof Uuid formerId) {
      if (onDisk == null) {
        onDisk = new DiskMap(4, EXPECTED_ON_DISK);
      }
      onDisk.put(key, docId.high, docId.low, formerId.high, formerId.low);
    }
  }

  @Override
  public void close() throws IOException {
    if (onDisk != null) {
      onDisk.close();
    }
  }
}
