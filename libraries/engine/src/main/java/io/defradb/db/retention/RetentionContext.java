package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedConsumer;
import io.defradb.db.order.OrderMaintainer;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The services that all parts of retention share.
 *
 * @param check runs often during long work, and throws to cancel it
 */
record RetentionContext(
    StoreDatabase database,
    KeyValueStore store,
    Feed feed,
    InstantSource clock,
    ClockWatch clockWatch,
    Retention.Filters filters,
    OrderMaintainer orders,
    AtomicReference<RetentionPeers> network,
    Runnable check) {
  RetentionPeers peers() {
    return Objects.requireNonNull(network.get());
  }

  /** Returns what replicators and the consumers of the change feed still need. */
  List<RetentionPeers.Hold> holds(Transaction transaction, CollectionVersion collection) {
    List<RetentionPeers.Hold> holds = new ArrayList<>(peers().holds(transaction, collection));
    for (FeedConsumer consumer : feed.consumers()) {
      if (consumer.mayRead(collection.name())) {
        holds.add(
            new RetentionPeers.Hold(
                consumer.readSeq(),
                Set.of(),
                "the consumer " + consumer.name() + " of the change feed has not read them"));
      }
    }
    return holds;
  }
}
