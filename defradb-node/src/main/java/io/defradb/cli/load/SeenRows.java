package io.defradb.cli.load;

import io.defradb.cli.rows.InputFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;

/**
 * Remembers the digests of rows with their lines. It is a hash table in a temporary file, with
 * linear probing, so that the number of rows does not depend on the heap.
 */
final class SeenRows implements Closeable {
  private static final int DIGEST_BYTES = 16;
  private static final int SLOT_BYTES = DIGEST_BYTES + Long.BYTES;

  private final FileChannel table = InputFile.temporary();
  private final long slots;
  private final ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);

  SeenRows(long rowsMax) throws IOException {
    this.slots = 2 * rowsMax + 1;
    table.write(ByteBuffer.allocate(1), slots * SLOT_BYTES); // the slots before it read as zeros
  }

  /** Returns the line of an earlier row with this digest, or adds the row and returns 0. */
  long putIfAbsent(byte[] digest, long line) throws IOException {
    long first = Math.floorMod(ByteBuffer.wrap(digest).getLong(), slots);
    for (long probe = 0; probe < slots; probe++) {
      long at = (first + probe) % slots * SLOT_BYTES;
      for (slot.clear(); slot.hasRemaining(); ) {
        if (table.read(slot, at + slot.position()) < 0) {
          throw new IOException("a temporary file was truncated");
        }
      }
      long earlier = slot.getLong(DIGEST_BYTES);
      if (earlier == 0) {
        slot.clear().put(digest, 0, DIGEST_BYTES).putLong(line).flip();
        while (slot.hasRemaining()) {
          table.write(slot, at + slot.position());
        }
        return 0;
      }
      if (Arrays.equals(slot.array(), 0, DIGEST_BYTES, digest, 0, DIGEST_BYTES)) {
        return earlier;
      }
    }
    throw new IOException("the file has changed during the import");
  }

  @Override
  public void close() throws IOException {
    table.close();
  }
}
