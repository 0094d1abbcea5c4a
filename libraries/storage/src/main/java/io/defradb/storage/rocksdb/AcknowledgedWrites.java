package io.defradb.storage.rocksdb;

import io.defradb.file.FileSync;
import io.defradb.storage.KeyValueStore.Durability;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Records outside the write-ahead log how far writes were acknowledged. Without this, a log that
 * was truncated or deleted looks like one whose last write was interrupted. Thread-safe.
 *
 * <p>The file is updated after each write, without a sync. Its numbers are therefore lower bounds,
 * except that after a power failure {@code written} can be ahead of the log.
 *
 * <pre>
 * written u64be | synced u64be | boot ID of the machine (text)
 * </pre>
 */
final class AcknowledgedWrites implements AutoCloseable {
  static final String NAME = "ACKNOWLEDGED";

  private static final int NUMBERS_BYTES = 2 * Long.BYTES;

  /** An interrupt of a writing thread would close a {@code FileChannel}. */
  private final RandomAccessFile file;

  private final ByteBuffer numbers = ByteBuffer.allocate(NUMBERS_BYTES);
  private long written;
  private long synced;

  /** The last write with data, which may be deferred and therefore not acknowledged yet. */
  private long stored;

  /**
   * The content of the file.
   *
   * @param written RocksDB's sequence number of the last acknowledged write
   * @param synced the sequence number up to which writes were synced to disk
   */
  record Mark(long written, long synced, String bootId) {
    boolean isOf(String currentBoot) {
      return !bootId.isEmpty() && bootId.equals(currentBoot);
    }

    /** Returns the sequence number up to which the store must have all writes. */
    long required(String currentBoot) {
      return isOf(currentBoot) ? written : synced;
    }
  }

  private AcknowledgedWrites(RandomAccessFile file, long sequence) {
    this.file = file;
    this.written = sequence;
    this.synced = sequence;
    this.stored = sequence;
  }

  /** Reads the mark. Returns null if there is none, as in the stores of earlier versions. */
  static @Nullable Mark read(Path directory) throws IOException {
    ByteBuffer bytes;
    try {
      bytes = ByteBuffer.wrap(Files.readAllBytes(directory.resolve(NAME)));
    } catch (NoSuchFileException e) {
      return null;
    }
    if (bytes.remaining() < NUMBERS_BYTES) {
      return null;
    }
    long written = bytes.getLong();
    long synced = Math.min(written, bytes.getLong()); // only damage makes it the larger number
    return new Mark(written, synced, StandardCharsets.UTF_8.decode(bytes).toString());
  }

  /**
   * Begins to record the writes of a run.
   *
   * @param sequence up to which writes are in table files
   */
  static AcknowledgedWrites begin(Path directory, long sequence, String bootId) throws IOException {
    Mark stored = read(directory);
    // The first call of a record's equals would generate classes while the start waits.
    boolean isChanged =
        stored == null
            || stored.written != sequence
            || stored.synced != sequence
            || !stored.bootId.equals(bootId);
    var file = new RandomAccessFile(directory.resolve(NAME).toFile(), "rw");
    try {
      if (isChanged) {
        byte[] boot = bootId.getBytes(StandardCharsets.UTF_8);
        var bytes = ByteBuffer.allocate(NUMBERS_BYTES + boot.length);
        file.write(bytes.putLong(sequence).putLong(sequence).put(boot).array());
        file.setLength(bytes.capacity());
        file.getFD().sync();
        FileSync.sync(directory);
      }
      return new AcknowledgedWrites(file, sequence);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  synchronized long stored() {
    return stored;
  }

  /** Records that all writes up to a sequence number are stored. */
  synchronized void note(long sequence, Durability durability) {
    stored = Math.max(stored, sequence);
    if (durability == Durability.DEFERRED) {
      return;
    }
    written = Math.max(written, sequence);
    synced = durability == Durability.SYNC ? Math.max(synced, sequence) : synced;
    try {
      file.seek(0);
      file.write(numbers.clear().putLong(written).putLong(synced).array());
    } catch (IOException e) {
      // The write itself succeeded, and the earlier numbers remain valid lower bounds.
    }
  }

  /** Records that the writes up to a sequence number are synced. */
  synchronized void noteSynced(long sequence) {
    if (Math.min(stored, sequence) > synced) {
      note(Math.min(stored, sequence), Durability.SYNC);
    }
  }

  @Override
  public synchronized void close() {
    try {
      file.close();
    } catch (IOException e) {
      // Nothing is buffered.
    }
  }
}
