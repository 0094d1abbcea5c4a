package io.defradb.connect.consumer.testing;

import io.defradb.connect.consumer.TopicLog;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.KafkaException;

/** Describes a topic as a test has set it up. At first it has one empty partition. */
public final class TestLog implements TopicLog {
  public final Map<Integer, Long> ends = new HashMap<>(Map.of(0, 0L));
  public final Map<Integer, Long> beginnings = new HashMap<>();
  public String id = "first";
  public OptionalLong tombstoneMillis = OptionalLong.empty();
  public boolean hasUnreadRecords = true;
  public boolean isUnavailable;

  @Override
  public String id() {
    if (isUnavailable) {
      throw new KafkaException("the broker has not responded");
    }
    return id;
  }

  @Override
  public OptionalLong tombstoneMillis() {
    return tombstoneMillis;
  }

  @Override
  public Map<Integer, Long> ends() {
    return Map.copyOf(ends);
  }

  @Override
  public Map<Integer, Long> beginnings() {
    return Map.copyOf(beginnings);
  }

  @Override
  public boolean mayHaveRecords(int partition, long from, long to) {
    return hasUnreadRecords;
  }
}
