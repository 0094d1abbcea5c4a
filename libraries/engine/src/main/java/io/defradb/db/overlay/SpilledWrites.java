package io.defradb.db.overlay;

import io.defradb.db.overlay.Overlay.Change;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.SortedChanges;
import io.defradb.storage.WriteBatch;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds the uncommitted key-value writes of a transaction that is too large for memory in a
 * temporary store on disk. Reads see what was written before the last {@link #flush}. Not
 * thread-safe.
 *
 * <pre>
 * key -> 00: deleted | 01 value
 * </pre>
 */
public final class SpilledWrites implements AutoCloseable {
  private static final byte[] DELETED = {0};
  private static final byte PUT = 1;
  private static final int BATCH_BYTES_MAX = 1 << 20;

  private final KeyValueStore store;
  private Snapshot snapshot;
  private WriteBatch batch = new WriteBatch();
  private int batchBytes;
  private final Set<ColumnFamily> columns = new LinkedHashSet<>();

  private SpilledWrites(KeyValueStore store, Snapshot snapshot) {
    this.store = store;
    this.snapshot = snapshot;
  }

  /**
   * Opens a scratch store for the writes.
   *
   * @param store must support scratch stores
   */
  static SpilledWrites open(KeyValueStore store) {
    KeyValueStore scratch = store.openScratch();
    try {
      return new SpilledWrites(scratch, scratch.snapshot());
    } catch (RuntimeException | Error e) {
      scratch.close();
      throw e;
    }
  }

  /**
   * Adds a write.
   *
   * @param value {@code null}: deletes the key
   */
  public void add(ColumnFamily columnFamily, byte[] key, byte @Nullable [] value) {
    byte[] marked = DELETED;
    if (value != null) {
      marked = new byte[1 + value.length];
      marked[0] = PUT;
      System.arraycopy(value, 0, marked, 1, value.length);
    }
    batch.put(columnFamily, key, marked);
    columns.add(columnFamily);
    batchBytes += key.length + marked.length;
    if (batchBytes >= BATCH_BYTES_MAX) {
      writeBatch();
    }
  }

  private void writeBatch() {
    store.write(batch, Durability.OS);
    batch = new WriteBatch();
    batchBytes = 0;
  }

  /** Makes all added writes visible to reads. */
  public void flush() {
    writeBatch();
    Snapshot before = snapshot;
    snapshot = store.snapshot();
    before.close();
  }

  public Set<ColumnFamily> columns() {
    return Collections.unmodifiableSet(columns);
  }

  /** Returns the change of a key, or {@code null} if there is none. */
  @Nullable Change get(ColumnFamily columnFamily, byte[] key) {
    byte[] marked = snapshot.get(columnFamily, key);
    return marked == null ? null : new Change(value(marked));
  }

  /** Returns the value that a key was given, or {@code null}. */
  public byte @Nullable [] value(ColumnFamily columnFamily, byte[] key) {
    Change change = get(columnFamily, key);
    return change == null ? null : change.value();
  }

  public boolean isChanged(ColumnFamily columnFamily, byte[] key) {
    return snapshot.get(columnFamily, key) != null;
  }

  private static byte @Nullable [] value(byte[] marked) {
    return marked[0] == PUT ? Arrays.copyOfRange(marked, 1, marked.length) : null;
  }

  /** Returns all changes in a range of a column family. Close the result. */
  public SortedChanges changes(ColumnFamily columnFamily, KeyRange range) {
    Cursor cursor = snapshot.cursor(columnFamily, range, false);
    return new SortedChanges() {
      @Override
      public boolean next() {
        return cursor.next();
      }

      @Override
      public byte[] key() {
        return cursor.key();
      }

      @Override
      public byte @Nullable [] value() {
        return SpilledWrites.value(cursor.value());
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }

  @Override
  public void close() {
    snapshot.close();
    store.close();
  }
}
