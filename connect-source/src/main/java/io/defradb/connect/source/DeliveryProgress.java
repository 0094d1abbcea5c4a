package io.defradb.connect.source;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.ValueLosses;
import io.defradb.connect.source.settings.SourceSettings;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the committed offsets of a task which documents Kafka has, so that the node may
 * evict them. For one thread.
 */
final class DeliveryProgress {
  private final SourceSettings settings;
  private final List<Integer> shards;
  private final ValueLosses losses;
  private final Map<Map<String, ?>, Map<String, ?>> sent = new HashMap<>();

  /**
   * By feed, the number up to which an offset may stem from the time before the node was restored.
   */
  private final Map<String, Long> doubtfulThrough = new HashMap<>();

  DeliveryProgress(SourceSettings settings, List<Integer> shards, ValueLosses losses) {
    this.losses = losses;
    this.settings = settings;
    this.shards = shards;
  }

  /** Remembers the last offset of each partition that was passed to Connect. */
  void sent(List<SourceRecord> records) {
    for (int i = 0; i < records.size(); i++) {
      SourceRecord record = records.get(i);
      if (i + 1 == records.size()
          || !record.sourcePartition().equals(records.get(i + 1).sourcePartition())) {
        sent.put(record.sourcePartition(), record.sourceOffset());
      }
    }
  }

  /** Returns the last offsets of these partitions that were passed to Connect. */
  Map<SourcePartition, SourceOffset> lastSent(List<SourcePartition> partitions) {
    Map<SourcePartition, SourceOffset> offsets = new HashMap<>();
    for (SourcePartition partition : partitions) {
      SourceOffset offset = SourceOffset.parse(sent.get(partition.toPartition()));
      if (offset != null) {
        offsets.put(partition, offset);
      }
    }
    return offsets;
  }

  /** Returns whether a record has carried this position, so that Connect will commit it. */
  boolean isSent(SourcePartition partition, SourceOffset position) {
    return position.toMap().equals(sent.get(partition.toPartition()));
  }

  /**
   * Excludes the stored and sent offsets from reports, because the node may have reused their
   * sequence numbers.
   */
  void distrust(Collection<SourceOffset> stored) {
    stored.forEach(this::distrust);
    sent.values().forEach(offset -> distrust(SourceOffset.parse(offset)));
  }

  private void distrust(@Nullable SourceOffset offset) {
    if (offset != null) {
      doubtfulThrough.merge(offset.feedId(), offset.lastSeq(), Math::max);
    }
  }

  /** Returns the field {@code delivery} of the task's registration. */
  ObjectNode report(ResumePlan.Feed feed, Map<SourcePartition, SourceOffset> committed) {
    ObjectNode report =
        JsonNodeFactory.instance
            .objectNode()
            .put("connector", settings.name())
            .put("shardCount", settings.shards());
    shards.forEach(report.putArray("shards")::add);
    ObjectNode collections = report.putObject("collections");
    settings.collections().forEach(name -> collections.set(name, range(name, feed, committed)));
    return report;
  }

  private ObjectNode range(
      String collection, ResumePlan.Feed feed, Map<SourcePartition, SourceOffset> committed) {
    ObjectNode range =
        JsonNodeFactory.instance.objectNode().put("afterSeq", 0).put("throughSeq", 0);
    String feedId = feed.id();
    String omission = settings.omissions().of(collection);
    if (omission.isEmpty()) {
      omission = losses.of(settings.topic(collection));
    }
    if (!omission.isEmpty()) {
      return range.put("obstacle", "can omit documents or values, because it uses " + omission);
    }
    long after = 0;
    long through = Long.MAX_VALUE;
    for (int shard : shards) {
      var partition =
          new SourcePartition(
              settings.topicPrefix(), collection, shard, settings.shards(), settings.group());
      if (!(committed.get(partition) instanceof SourceOffset.Streaming at)
          || !at.feedId().equals(feedId)
          || at.completeAfter() == SourceOffset.INCOMPLETE) {
        return range.put(
            "obstacle",
            "has not finished its snapshot, or Kafka Connect has not committed its offsets yet");
      }
      if (at.seq() <= doubtfulThrough.getOrDefault(feedId, -1L)) {
        return range.put("obstacle", "has lost its position: restart it after its new snapshot");
      }
      if (lacksHiddenValues(feed.stateOf(partition), at)) {
        return range.put(
            "obstacle",
            "lacks values that an earlier version of the collection hides, here or at its former hub, or has not sent them again yet");
      }
      after = Math.max(after, at.completeAfter());
      through = Math.min(through, at.seq());
    }
    return range.put("afterSeq", after).put("throughSeq", through);
  }

  private static boolean lacksHiddenValues(CollectionState state, SourceOffset.Streaming at) {
    Revision current = state.revision();
    Revision sent = at.lineage().revision();
    boolean hasSwitched = current.isKnown() && !current.values().equals("0");
    boolean isSendingAgain = at.again() != null && (hasSwitched || at.lineage().isTranslated());
    return state.hidesFields()
        || isSendingAgain
        || (sent.isKnown() ? sent.lacksValuesOf(current) : hasSwitched);
  }
}
