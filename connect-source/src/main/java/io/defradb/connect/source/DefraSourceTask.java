package io.defradb.connect.source;

import io.defradb.connect.settings.Version;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.UnsafeSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Kafka Connect {@code SourceTask} that reads snapshots and the change feed of a DefraDB node
 * and returns them as change events. It only opens, polls and closes a {@link StartedSource} for
 * each of its hub groups. One thread calls it, except for the reports of commits.
 */
public final class DefraSourceTask extends SourceTask {
  private static final Logger LOG = LoggerFactory.getLogger(DefraSourceTask.class);

  private final AtomicBoolean hasDroppedHeartbeat = new AtomicBoolean();
  private final List<StartedSource> started = new ArrayList<>();
  private final Acknowledgements acknowledgements = new Acknowledgements();
  private final ReusedOffsets reusedOffsets = new ReusedOffsets();

  @Override
  public String version() {
    return Version.TEXT;
  }

  @Override
  public void start(Map<String, String> given) {
    for (Map<String, String> group : TaskShards.groups(given)) {
      SourceSettings settings = SourceSettings.of(group);
      new UnsafeSettings(settings, group).requireNone();
      started.add(new StartedSource(settings, TaskShards.parse(group), context, acknowledgements));
    }
  }

  @Override
  public @Nullable List<SourceRecord> poll() throws InterruptedException {
    for (int i = 0; i < started.size(); i++) {
      Collections.rotate(started, 1); // so that a busy group does not starve the others
      List<SourceRecord> records = started.get(0).poll();
      if (!records.isEmpty()) {
        return records;
      }
    }
    return null;
  }

  @Override
  public void commitRecord(SourceRecord record, @Nullable RecordMetadata metadata) {
    acknowledgements.acknowledge(record, metadata != null);
    if (metadata != null && reusedOffsets.hasGoneBack(metadata)) {
      LOG.warn(
          "{}-{} has gone back to offset {}: the topic was created again, or the broker has lost records. Copies that had not read them, and new copies, lack those events. Stop the connector, delete its offsets, and resume it",
          metadata.topic(),
          metadata.partition(),
          metadata.offset());
    }
    if (metadata == null
        && Heartbeats.isHeartbeat(record)
        && !hasDroppedHeartbeat.getAndSet(true)) {
      LOG.warn(
          "A transform or errors.tolerance=all has dropped a heartbeat, so Kafka Connect may not store its offset. Evictions and erasures then wait, and a connector without the permission feed-consume can miss the changes during a restart. Let the records of the heartbeat topic pass");
    }
  }

  @Override
  public void commit() {
    acknowledgements.noteCommit();
  }

  @Override
  public void stop() {
    started.forEach(StartedSource::close);
    started.clear();
  }
}
