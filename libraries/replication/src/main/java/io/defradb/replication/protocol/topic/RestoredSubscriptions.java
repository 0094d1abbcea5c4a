package io.defradb.replication.protocol.topic;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import java.util.List;

/** Keeps a restored store from receiving what a later state of that store no longer receives. */
public final class RestoredSubscriptions {
  private RestoredSubscriptions() {}

  /** Removes the subscriptions that were removed since, and returns their number. */
  public static int restrict(Database restored, Transaction newer) {
    int count = 0;
    try (Transaction transaction = restored.begin(false)) {
      for (TopicStore topics : TopicStore.values()) {
        List<String> ended =
            topics.list(transaction.local()).stream()
                .filter(id -> !topics.contains(newer.local(), id))
                .toList();
        ended.forEach(id -> topics.remove(transaction.local(), id));
        count += ended.size();
      }
      transaction.commit();
    }
    return count;
  }
}
