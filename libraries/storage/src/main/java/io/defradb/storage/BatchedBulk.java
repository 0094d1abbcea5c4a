package io.defradb.storage;

import io.defradb.storage.KeyValueStore.Durability;

/**
 * Implements an atomic bulk write by collecting all changes in one ordinary write batch, for
 * in-memory key-value stores.
 */
final class BatchedBulk implements BulkWrite {
  private final KeyValueStore store;
  private final WriteBatch batch = new WriteBatch();

  BatchedBulk(KeyValueStore store) {
    this.store = store;
  }

  @Override
  public void add(ColumnFamily columnFamily, SortedChanges changes) {
    while (changes.next()) {
      byte[] value = changes.value();
      if (value == null) {
        batch.delete(columnFamily, changes.key());
      } else {
        batch.put(columnFamily, changes.key(), value);
      }
    }
  }

  @Override
  public void commit() {
    store.write(batch, Durability.SYNC);
  }

  @Override
  public void close() {}
}
