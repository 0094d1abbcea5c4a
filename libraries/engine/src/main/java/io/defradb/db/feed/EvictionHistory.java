package io.defradb.db.feed;

import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.schema.CollectionVersion;
import java.util.Set;

/**
 * Decides whether a collection has ever evicted documents, so that a copy may be the only one that
 * has them. The answer outlasts a drop, which ends the records of retention.
 */
public final class EvictionHistory {
  /** The IDs of the dropped collections that have never evicted. */
  private static final LocalTable<String, Boolean> PLAIN_DROPS =
      LocalTable.of(RecordKind.PLAIN_DROP, Codec.TEXT, Codec.EMPTY);

  private EvictionHistory() {}

  /** Records the answer for collections that are about to be dropped, given by their IDs. */
  public static void beforeDrop(Transaction transaction, Set<String> collectionIds) {
    for (CollectionVersion version : transaction.catalog().all()) {
      String id = version.collectionId();
      if (!collectionIds.contains(id)) {
        continue;
      }
      if (evicts(transaction, version)) {
        PLAIN_DROPS.delete(transaction.local(), id);
      } else {
        PLAIN_DROPS.put(transaction.local(), id, true);
      }
    }
  }

  /** Returns whether a collection has evicted documents, or has a policy that evicts. */
  static boolean evicts(Transaction transaction, CollectionVersion collection) {
    String id = collection.collectionId();
    if (mayHaveEvictedBeforeDrop(transaction, id)) {
      return true;
    }
    if (transaction.catalog().isRemoved(id)) {
      return false;
    }
    var records = new RetentionRecords(transaction, collection);
    RetentionPolicy policy = records.policy();
    return (policy != null && policy.evicts())
        || new Forgotten(transaction, collection).hasEvicted()
        || transaction.markers().hasEvicted(id);
  }

  /** Every eviction raises the floor, but so do truncations and cuts of the history. */
  private static boolean mayHaveEvictedBeforeDrop(Transaction transaction, String id) {
    return transaction.catalog().removedUpTo().getOrDefault(id, 0L) > 0
        && !PLAIN_DROPS.contains(transaction.local(), id)
        && FeedFloors.read(transaction.local()).containsKey(id);
  }
}
