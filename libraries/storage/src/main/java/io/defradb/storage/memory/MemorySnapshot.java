package io.defradb.storage.memory;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * A consistent, read-only view of the in-memory key-value store at one moment. It holds the tree
 * roots of all column families, by their IDs.
 */
final class MemorySnapshot implements Snapshot {
  private @Nullable SortedTree @Nullable [] roots;

  MemorySnapshot(@Nullable SortedTree[] roots) {
    this.roots = roots;
  }

  private @Nullable SortedTree root(ColumnFamily columnFamily) {
    @Nullable SortedTree[] open = roots;
    if (open == null) {
      throw new DefraException(ErrorCode.STORAGE_FAILED, "snapshot is closed");
    }
    return open[columnFamily.id()];
  }

  @Override
  public byte @Nullable [] get(ColumnFamily columnFamily, byte[] key) {
    return SortedTree.get(root(columnFamily), key);
  }

  @Override
  public Cursor cursor(ColumnFamily columnFamily, KeyRange range, boolean isReverse) {
    return new TreeCursor(root(columnFamily), range, isReverse);
  }

  @Override
  public void close() {
    roots = null;
  }
}
