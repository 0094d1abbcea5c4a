package io.defradb.db.restore;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;

/** Keeps a restored store from evicting by a retention policy that was a mistake. */
public final class RestoredPolicies {
  private RestoredPolicies() {}

  /**
   * Removes the policies that a later state of the store has changed or removed, also by dropping
   * their collections, and returns the names of their collections.
   */
  public static List<String> removeChanged(Database restored, Transaction newer) {
    List<String> names = new ArrayList<>();
    try (Transaction transaction = restored.begin(false)) {
      for (CollectionVersion collection : transaction.catalog().active()) {
        CollectionVersion later =
            newer.catalog().activeById(collection.collectionId()).orElse(null);
        if (collection.isView()) {
          continue;
        }
        var records = new RetentionRecords(transaction, collection);
        RetentionPolicy policy = records.policy();
        if (policy != null
            && (later == null || !policy.equals(new RetentionRecords(newer, later).policy()))) {
          records.setPolicy(null);
          names.add(collection.name());
        }
      }
      transaction.commit();
    }
    return names;
  }
}
