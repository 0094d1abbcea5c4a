package io.defradb.db.retention.reclaim;

import io.defradb.db.Transaction;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedConsumer;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import java.util.Collections;
import java.util.Map;

/** Decides when the log entries of dropped collections can go. Not thread-safe. */
final class DroppedCollections {
  private static final LocalValue<Long> SWEPT =
      LocalValue.of(RecordKind.RECLAIM_PROGRESS, 'd', Codec.VARINT);

  /** The number of calls for which readers without a registration can still read the entries. */
  private static final int GRACE_CALLS = 5;

  private final Feed feed;
  private long lastDrop = -1;
  private int graceCalls;

  DroppedCollections(Feed feed) {
    this.feed = feed;
  }

  /** Returns the log entry up to which a sweep is due; 0 if none is. */
  long dueSeq(Transaction transaction) {
    Map<String, Long> drops = transaction.catalog().removedUpTo();
    long last = drops.isEmpty() ? 0 : Collections.max(drops.values());
    graceCalls = last == lastDrop || lastDrop < 0 ? Math.max(0, graceCalls - 1) : GRACE_CALLS;
    lastDrop = last;
    long swept = last == 0 ? 0 : SWEPT.get(transaction.local()).orElse(0L);
    if (graceCalls > 0 || last <= swept) {
      return 0;
    }
    for (FeedConsumer consumer : feed.consumers()) {
      for (Map.Entry<String, Long> drop : drops.entrySet()) {
        if (drop.getValue() > swept
            && consumer.readSeq() < drop.getValue()
            && transaction
                .catalog()
                .byVersionId(drop.getKey())
                .map(first -> consumer.mayRead(first.name()))
                .orElse(true)) {
          return 0;
        }
      }
    }
    return last;
  }

  static void setSwept(LocalState local, long seq) {
    SWEPT.set(local, seq);
  }
}
