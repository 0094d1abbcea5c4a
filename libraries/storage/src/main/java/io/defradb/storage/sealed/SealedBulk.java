package io.defradb.storage.sealed;

import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.SortedChanges;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** Wraps a bulk write to the key-value store and encrypts its values, for encryption at rest. */
record SealedBulk(BulkWrite write, ValueSealer sealer, Lock writing, Runnable onClose)
    implements BulkWrite {
  @Override
  public void add(ColumnFamily columnFamily, SortedChanges changes) {
    write.add(
        columnFamily,
        columnFamily.isSealed() ? new SealedChanges(columnFamily, changes, sealer) : changes);
  }

  @Override
  public void commit() {
    writing.lock();
    try {
      write.commit();
    } finally {
      writing.unlock();
    }
  }

  @Override
  public void close() {
    try {
      write.close();
    } finally {
      onClose.run();
    }
  }

  private record SealedChanges(ColumnFamily columnFamily, SortedChanges changes, ValueSealer sealer)
      implements SortedChanges {
    @Override
    public boolean next() {
      return changes.next();
    }

    @Override
    public byte[] key() {
      return changes.key();
    }

    @Override
    public byte @Nullable [] value() {
      byte[] value = changes.value();
      return value == null ? null : sealer.seal(columnFamily, changes.key(), value);
    }

    @Override
    public void close() {
      changes.close();
    }
  }
}
