package io.defradb.db.retention.reclaim;

import io.defradb.db.retention.removal.Removal;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Removes any number of items in transactions of bounded size.
 *
 * @param check runs often, and throws to cancel the work
 */
public record PagedRemoval(StoreDatabase database, KeyValueStore store, Runnable check) {
  static final int PAGE = 2_048;

  /** Deletes the entries of a range that pass a test. */
  public void delete(ColumnFamily column, KeyRange range, Predicate<Cursor> isDeleted) {
    List<byte[]> keys = new ArrayList<>();
    try (Snapshot snapshot = store.snapshot();
        Cursor entries = snapshot.cursor(column, range, false)) {
      while (entries.next()) {
        check.run();
        if (isDeleted.test(entries) && keys.add(entries.key()) && keys.size() == PAGE) {
          drain(keys, (removal, key) -> removal.delete(column, key));
        }
      }
    }
    drain(keys, (removal, key) -> removal.delete(column, key));
  }

  /** Applies an action to all items, and empties the list. */
  <T> void drain(List<T> items, BiConsumer<Removal, T> action) {
    while (!items.isEmpty()) {
      int done =
          database.remove(removal -> {
            int count = 0;
            for (; count < Math.min(PAGE, items.size()) && !removal.log().isFull(); count++) {
              action.accept(removal, items.get(count));
            }
            return count;
          });
      items.subList(0, done).clear();
    }
  }
}
