package io.defradb.db.backup;

import io.defradb.db.backup.ImportedDocuments.Imported;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * An on-disk hash table that holds the document ID mappings of a large backup export or import in a
 * temporary file. It uses linear probing, and its keys are UUIDs, which need no hashing. It uses
 * hardly any memory, whatever its size, and is deleted when it is closed or the process ends.
 *
 * <pre>
 * slot: name | DocID here | former DocID, 16 bytes each; all zero where it is empty
 * </pre>
 */
final class DocIdFile implements AutoCloseable {
  private static final int UUID_BYTES = DocumentKey.UUID_BYTES;
  private static final int SLOT_BYTES = 3 * UUID_BYTES;
  private static final int FIRST_SLOTS = 1 << 17;
  private static final int GROWTH = 4;
  private static final int COPIED_SLOTS = 1 << 10;

  private FileChannel file;
  private long slots;
  private long size;
  private final ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);

  private DocIdFile(FileChannel file, long slots) {
    this.file = file;
    this.slots = slots;
  }

  static DocIdFile create() throws IOException {
    return create(FIRST_SLOTS);
  }

  static DocIdFile create(long slots) throws IOException {
    return new DocIdFile(openTemporary(), slots);
  }

  private static FileChannel openTemporary() throws IOException {
    return FileChannel.open(
        Files.createTempFile("defradb-backup", null),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** Adds an entry. Ignores it if a DocID is not in canonical form. */
  void put(DocId name, Imported imported) throws IOException {
    byte[] key = DocumentKey.uuid(name);
    byte[] docId = DocumentKey.uuid(imported.docId());
    byte[] formerId = DocumentKey.uuid(imported.formerId());
    if (key != null && docId != null && formerId != null) {
      if (2 * (size + 1) > slots) {
        grow();
      }
      long position = seek(key);
      size += isEmpty() ? 1 : 0;
      write(slot.clear().put(key).put(docId).put(formerId).flip(), position);
    }
  }

  private void write(ByteBuffer from, long position) throws IOException {
    long at = position;
    while (from.hasRemaining()) {
      at += file.write(from, at);
    }
  }

  private void grow() throws IOException {
    try (FileChannel before = file) {
      file = openTemporary();
      slots *= GROWTH;
      ByteBuffer copied = ByteBuffer.allocate(COPIED_SLOTS * SLOT_BYTES);
      byte[] key = new byte[UUID_BYTES];
      for (long at = 0; at < before.size(); at += copied.capacity()) {
        copied.clear();
        while (copied.hasRemaining() && before.read(copied, at + copied.position()) >= 0) {
          // A read can return fewer bytes than requested.
        }
        copied.flip();
        for (int from = 0; from < copied.limit(); from += SLOT_BYTES) {
          if (copied.getLong(from) != 0 || copied.getLong(from + Long.BYTES) != 0) {
            copied.get(from, key);
            write(copied.slice(from, SLOT_BYTES), seek(key));
          }
        }
      }
    }
  }

  @Nullable Imported find(DocId name) throws IOException {
    byte[] key = DocumentKey.uuid(name);
    if (key == null) {
      return null;
    }
    seek(key);
    return isEmpty()
        ? null
        : new Imported(
            DocumentKey.docId(slot.array(), UUID_BYTES),
            DocumentKey.docId(slot.array(), 2 * UUID_BYTES));
  }

  /** Reads the slot of {@code key}, or the empty one where it belongs, and returns its position. */
  private long seek(byte[] key) throws IOException {
    ByteBuffer wanted = ByteBuffer.wrap(key);
    long random = wanted.getLong(0) >>> Short.SIZE; // without the bits of the UUID's version
    for (long at = random % slots; ; at = (at + 1) % slots) {
      read(at * SLOT_BYTES);
      if (isEmpty() || slot.slice(0, UUID_BYTES).equals(wanted)) {
        return at * SLOT_BYTES;
      }
    }
  }

  /** Reads a slot. Slots beyond the end of the file are empty. */
  private void read(long position) throws IOException {
    slot.clear();
    while (slot.hasRemaining() && file.read(slot, position + slot.position()) >= 0) {
      // A read can return fewer bytes than requested.
    }
    while (slot.hasRemaining()) {
      slot.put((byte) 0);
    }
    slot.clear();
  }

  private boolean isEmpty() {
    return slot.getLong(0) == 0 && slot.getLong(Long.BYTES) == 0;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
