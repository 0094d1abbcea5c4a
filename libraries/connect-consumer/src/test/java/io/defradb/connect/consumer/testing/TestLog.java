package io.defradb.connect.consumer.testing;

import io.defradb.connect.consumer.TopicLog;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;

/** Describes a topic as a test has set it up. At first it has one empty partition. */
public final class TestLog implements TopicLog {
  public final Map<Integer, Long> ends = new HashMap<>(Map.of(0, 0L));
  public final Map<Integer, Long> beginnings = new HashMap<>();

  /** The timestamps of the records of the first partition, by offset. */
  public final NavigableMap<Long, Long> timestamps = new TreeMap<>();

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

  @Override
  public long firstAfter(int partition, long millis, long limit) {
    return timestamps.headMap(limit).entrySet().stream()
        .filter(record -> partition == 0 && record.getValue() > millis)
        .mapToLong(Map.Entry::getKey)
        .findFirst()
        .orElse(limit);
  }
}
