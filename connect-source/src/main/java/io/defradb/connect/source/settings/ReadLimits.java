package io.defradb.connect.source.settings;

import java.time.Duration;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * The buffer and retry limits with which a Kafka source task reads the DefraDB node's change feed.
 * Immutable.
 *
 * @param entries maximum number of buffered entries for each shard; {@code bytes}: their
 *     approximate size
 * @param retriesMax consecutive failures before the task fails; negative = unlimited
 * @param pauseMax longest pause between retries
 */
public record ReadLimits(int entries, long bytes, int retriesMax, Duration pauseMax) {
  static ReadLimits of(AbstractConfig config) {
    return new ReadLimits(
        config.getInt(SourceConfigDef.QUEUE_SIZE),
        config.getLong(SourceConfigDef.QUEUE_BYTES),
        config.getInt(SourceConfigDef.RETRIES_MAX),
        Duration.ofMillis(config.getLong(SourceConfigDef.RETRY_PAUSE_MAX)));
  }
}
