package io.defradb.file;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;

/**
 * Maps hashes to a fixed number of longs. It is a hash table in a temporary file, with linear
 * probing, so that the number of entries does not depend on the heap.
 */
public final class DiskMap implements Closeable {
  /** A slot begins with a mark that it is used, and its key. */
  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES;

  private final int width;
  private final ByteBuffer slot;
  private FileChannel table;
  private long slots;
  private long size;

  /** A hash of 128 bits. */
  public interface Key {
    long high();

    long low();
  }

  /**
   * Creates an empty map.
   *
   * @param width the number of longs in a value
   * @param expected the number of entries that fit before the table grows
   */
  public DiskMap(int width, long expected) throws IOException {
    this.width = width;
    this.slot = ByteBuffer.allocate(HEAD_BYTES + width * Long.BYTES);
    this.slots = 2 * expected + 2;
    this.table = zeros(slots * slot.capacity());
  }

  private static FileChannel zeros(long bytes) throws IOException {
    FileChannel file = PrivateFiles.openTemporary();
    file.write(ByteBuffer.allocate(1), bytes); // the bytes before it read as zeros
    return file;
  }

  /** Returns the value of a key, or zeros if it has none. */
  public long[] get(Key key) throws IOException {
    find(key.high(), key.low());
    return value();
  }

  public void put(Key key, long... value) throws IOException {
    put(key.high(), key.low(), value);
  }

  private void put(long high, long low, long[] value) throws IOException {
    long at = find(high, low) * slot.capacity();
    size += isUsed() ? 0 : 1;
    slot.clear().put((byte) 1).putLong(high).putLong(low).asLongBuffer().put(value);
    for (slot.clear(); slot.hasRemaining(); ) {
      table.write(slot, at + slot.position());
    }
    if (2 * size > slots) {
      grow();
    }
  }

  /** Reads the slot of a key, or the free slot that it would get, and returns its index. */
  private long find(long high, long low) throws IOException {
    for (long index = Math.floorMod(high ^ low, slots); ; index = (index + 1) % slots) {
      read(index);
      if (!isUsed() || (high() == high && low() == low)) {
        return index;
      }
    }
  }

  private void grow() throws IOException {
    long oldSlots = slots;
    try (var old = new DataInputStream(new BufferedInputStream(Channels.newInputStream(table)))) {
      slots *= 4;
      size = 0;
      table = zeros(slots * slot.capacity());
      for (long index = 0; index < oldSlots; index++) {
        old.readFully(slot.array());
        if (isUsed()) {
          put(high(), low(), value());
        }
      }
    }
  }

  private void read(long index) throws IOException {
    for (slot.clear(); slot.hasRemaining(); ) {
      if (table.read(slot, index * slot.capacity() + slot.position()) < 0) {
        throw new IOException("a temporary file was truncated");
      }
    }
  }

  private boolean isUsed() {
    return slot.get(0) != 0;
  }

  private long high() {
    return slot.getLong(1);
  }

  private long low() {
    return slot.getLong(1 + Long.BYTES);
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
