package io.defradb.cli.load;

import io.defradb.cli.rows.InputFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Maps digests to a fixed number of longs. It is a hash table in a temporary file, with linear
 * probing, so that the number of entries does not depend on the heap.
 */
final class DiskMap implements Closeable {
  /** A slot begins with a mark that it is used, and its key. */
  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES;

  private final int width;
  private final ByteBuffer slot;
  private FileChannel table;
  private long slots;
  private long size;

  /**
   * Creates an empty map.
   *
   * @param width the number of longs in a value
   * @param expected the number of entries that fit before the table grows
   */
  DiskMap(int width, long expected) throws IOException {
    this.width = width;
    this.slot = ByteBuffer.allocate(HEAD_BYTES + width * Long.BYTES);
    this.slots = 2 * expected + 2;
    this.table = zeros(slots * slot.capacity());
  }

  private static FileChannel zeros(long bytes) throws IOException {
    FileChannel file = InputFile.temporary();
    file.write(ByteBuffer.allocate(1), bytes); // the bytes before it read as zeros
    return file;
  }

  /** Returns the value of a key, or zeros if it has none. */
  long[] get(Digest key) throws IOException {
    find(key);
    return value();
  }

  void put(Digest key, long... value) throws IOException {
    long at = find(key) * slot.capacity();
    size += isUsed() ? 0 : 1;
    slot.clear().put((byte) 1).putLong(key.high()).putLong(key.low()).asLongBuffer().put(value);
    for (slot.clear(); slot.hasRemaining(); ) {
      table.write(slot, at + slot.position());
    }
    if (2 * size > slots) {
      grow();
    }
  }

  /** Reads the slot of a key, or the free slot that it would get, and returns its index. */
  private long find(Digest key) throws IOException {
    for (long index = Math.floorMod(key.high(), slots); ; index = (index + 1) % slots) {
      read(table, index);
      if (!isUsed() || key().equals(key)) {
        return index;
      }
    }
  }

  private void grow() throws IOException {
    long oldSlots = slots;
    try (FileChannel old = table) {
      slots *= 4;
      size = 0;
      table = zeros(slots * slot.capacity());
      for (long index = 0; index < oldSlots; index++) {
        read(old, index);
        if (isUsed()) {
          put(key(), value());
        }
      }
    }
  }

  private void read(FileChannel file, long index) throws IOException {
    for (slot.clear(); slot.hasRemaining(); ) {
      if (file.read(slot, index * slot.capacity() + slot.position()) < 0) {
        throw new IOException("a temporary file was truncated");
      }
    }
  }

  private boolean isUsed() {
    return slot.get(0) != 0;
  }

  private Digest key() {
    return new Digest(slot.getLong(1), slot.getLong(1 + Long.BYTES));
  }

  private long[] value() {
    var value = new long[width];
    slot.position(HEAD_BYTES).asLongBuffer().get(value);
    return value;
  }

  @Override
  public void close() throws IOException {
    table.close();
  }
}
