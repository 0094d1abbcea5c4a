package io.defradb.connect.source.transform;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the outbox messages that a source repeats after a switch of hubs. The repeated events
 * of other collections are harmless, because their last event has the document. For one thread.
 */
final class RoutedMessages {
  private static final int REMEMBERED_MAX = 10_000;

  /** The feed that has brought each message last, the oldest message first. */
  private final Map<Message, String> feeds = new LinkedHashMap<>();

  /** Each group of hubs has its own source partitions, and so its own messages. */
  private record Message(Map<String, ?> partition, String cid) {}

  /** Notes that a creation is routed, and returns false if another feed has brought it before. */
  boolean add(ConnectRecord<?> record, @Nullable RecordValueAccessor source) {
    if (!(record instanceof SourceRecord read)
        || source == null
        || !(source.get("cid") instanceof String cid)) {
      return true;
    }
    String feed = source.text("feedId");
    String before = feeds.put(new Message(read.sourcePartition(), cid), feed);
    if (feeds.size() > REMEMBERED_MAX) {
      feeds.remove(feeds.keySet().iterator().next());
    }
    return before == null || before.equals(feed);
  }
}
