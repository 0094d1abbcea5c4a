package io.defradb.db.fetch;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.parallel.ParallelTask;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans the records of a collection, and shares the reading and decrypting of a long scan with an
 * idle core. DocIDs are spread evenly, so the first records tell how to cut the rest into chunks of
 * equal size. The caller reads every chunk that no other thread has begun. Not thread-safe.
 */
final class ReadAheadCursor implements Cursor {
  private static final int CHUNK_BYTES = 512 << 10;
  private static final int ENTRY_OVERHEAD_BYTES = 80;
  private static final int CHUNKS_AHEAD = 3;

  /** Bounds the memory of a record in a chunk. A larger record ends the reading ahead. */
  private static final int RECORD_BYTES_MAX = 64 << 10;

  private final Snapshot snapshot;
  private final KeyRange range;
  private final IdleCoreExecutor idleCores;
  private final Deque<ParallelTask<Chunk>> chunks = new ArrayDeque<>();
  private @Nullable Cursor direct;
  private Iterator<byte[]> entries = Collections.emptyIterator();
  private byte @Nullable [] rest;
  private byte[] key = {};
  private byte[] value = {};
  private long bytesLeft = CHUNK_BYTES;
  private boolean isAhead;

  /** The start of the next chunk, or {@code null} after the last chunk. */
  private byte @Nullable [] nextStart;

  /** The distance between the starts of two chunks, in the first four bytes of a UUID. */
  private long step;

  /** Keys and values in turn, and the key at which the chunk has ended early. */
  @SuppressWarnings("ArrayRecordComponent") // it is never compared
  private record Chunk(List<byte[]> entries, byte @Nullable [] rest) {}

  ReadAheadCursor(Snapshot snapshot, KeyRange range, IdleCoreExecutor idleCores) {
    this.snapshot = snapshot;
    this.range = range;
    this.idleCores = idleCores;
    this.direct = snapshot.cursor(ColumnFamilies.STATE, range, false);
  }

  @Override
  public boolean next() {
    while (direct == null && !entries.hasNext()) {
      if (rest != null) {
        close();
        direct = snapshot.scan(ColumnFamilies.STATE, new KeyRange(rest, range.to()));
      } else if (chunks.isEmpty()) {
        return false;
      } else {
        takeChunk();
      }
    }
    Cursor cursor = direct;
    if (cursor == null) {
      key = entries.next();
      value = entries.next();
      return true;
    }
    if (!cursor.next()) {
      return false;
    }
    key = cursor.key();
    value = cursor.value();
    if (bytesLeft > 0) {
      bytesLeft -= value.length + ENTRY_OVERHEAD_BYTES;
      if (bytesLeft <= 0) {
        beginLongScan();
      }
    }
    return true;
  }

  private void beginLongScan() {
    close();
    direct = null;
    byte[] after = Arrays.copyOf(key, key.length + 1);
    isAhead = value.length <= RECORD_BYTES_MAX && idleCores.reserve();
    if (!isAhead) {
      rest = after;
      return;
    }
    nextStart = after;
    step = position(key) - position(range.from()) + 1;
    planChunks();
  }

  private static long position(byte[] key) {
    return Integer.toUnsignedLong(
        ByteBuffer.wrap(Arrays.copyOf(key, Long.BYTES)).getInt(Integer.BYTES));
  }

  private void planChunks() {
    while (nextStart != null && chunks.size() < CHUNKS_AHEAD) {
      byte[] from = nextStart;
      long end = position(from) + step;
      nextStart =
          end >>> Integer.SIZE != 0
              ? null
              : ByteBuffer.allocate(Long.BYTES)
                  .put(from, 0, Integer.BYTES)
                  .putInt((int) end)
                  .array();
      var keys = new KeyRange(from, nextStart == null ? range.to() : nextStart);
      var chunk = new ParallelTask<>(1, _ -> read(keys));
      chunks.add(chunk);
      idleCores.offer(chunk);
    }
  }

  /** Reads a chunk on any thread. */
  private Chunk read(KeyRange keys) {
    List<byte[]> found = new ArrayList<>();
    long bytes = 0;
    try (Cursor records = snapshot.scan(ColumnFamilies.STATE, keys)) {
      while (records.next()) {
        byte[] record = records.value();
        bytes += record.length + ENTRY_OVERHEAD_BYTES;
        if (bytes > 2 * CHUNK_BYTES || record.length > RECORD_BYTES_MAX) {
          return new Chunk(found, records.key());
        }
        found.add(records.key());
        found.add(record);
      }
      return new Chunk(found, null);
    }
  }

  private void takeChunk() {
    ParallelTask<Chunk> first = chunks.element();
    for (ParallelTask<Chunk> chunk : chunks) {
      if (!first.isDone()) {
        chunk.run(); // does nothing if another thread has begun it
      }
    }
    Chunk chunk = chunks.remove().finish().getFirst();
    entries = chunk.entries.iterator();
    rest = chunk.rest;
    planChunks();
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public byte[] value() {
    return value;
  }

  @Override
  public void close() {
    chunks.forEach(ParallelTask::cancel);
    chunks.clear();
    if (isAhead) {
      isAhead = false;
      idleCores.release();
    }
    if (direct != null) {
      direct.close();
    }
  }
}
