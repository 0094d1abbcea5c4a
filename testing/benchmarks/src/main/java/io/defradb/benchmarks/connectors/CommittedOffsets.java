package io.defradb.benchmarks.connectors;

import io.defradb.quickstart.server.QuickstartException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;

/**
 * Reads the committed offsets of a Kafka sink connector's consumer group, so that a benchmark can
 * track how many records the connector has processed. They are updated once a second.
 */
final class CommittedOffsets implements AutoCloseable {
  private final String group;
  private final Admin admin;

  CommittedOffsets(String connector, String brokers) {
    group = "connect-" + connector;
    admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, brokers));
  }

  /** Returns the number of records in all partitions. */
  long sum() throws InterruptedException {
    try {
      return admin
          .listConsumerGroupOffsets(group)
          .partitionsToOffsetAndMetadata()
          .get()
          .values()
          .stream()
          .filter(Objects::nonNull)
          .mapToLong(committed -> committed.offset())
          .sum();
    } catch (ExecutionException e) {
      throw new QuickstartException("The offsets of " + group + " cannot be read", e);
    }
  }

  @Override
  public void close() {
    admin.close();
  }
}
