package io.defradb.quickstart.chart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.quickstart.server.QuickstartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the throughput and lag of a quickstart run twice a second, for a chart, by reading its
 * Kafka topics. The topics must be empty at the start. Sampling runs on its own thread.
 * Thread-safe.
 */
public final class RunMeter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunMeter.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration STEP = Duration.ofMillis(500);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration STOP_WAIT = Duration.ofSeconds(10);

  private final String brokers;
  private final String inTopic;
  private final String outTopic;
  private final String lakeGroup;
  private final List<RunSample> samples = new CopyOnWriteArrayList<>();
  private final List<RunPhase> phases = new CopyOnWriteArrayList<>();
  private final long began = System.nanoTime();
  private final Thread thread = new Thread(this::run, "run-meter");
  private volatile boolean isRunning = true;

  public RunMeter(String brokers, String inTopic, String outTopic, String lakeGroup) {
    this.brokers = brokers;
    this.inTopic = inTopic;
    this.outTopic = outTopic;
    this.lakeGroup = lakeGroup;
    samples.add(new RunSample(0, 0, 0, 0, -1, -1));
    thread.setDaemon(true);
    thread.start();
  }

  /** Starts a new phase of the run. */
  public void enter(String phase) {
    phases.add(new RunPhase(seconds(), phase));
  }

  /** Returns the chart of all samples. */
  public String toSvg() {
    return new RunChart(samples, phases).toSvg();
  }

  private double seconds() {
    return (System.nanoTime() - began) / 1e9;
  }

  private void run() {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            brokers,
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "allow.auto.create.topics",
            false);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers));
        var consumer =
            new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      while (isRunning) {
        sample(admin, consumer);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | RuntimeException e) {
      LOG.warn("Measuring the run has failed: {}", e.getMessage());
    }
  }

  private void sample(Admin admin, KafkaConsumer<byte[], byte[]> consumer)
      throws ExecutionException, InterruptedException {
    List<TopicPartition> out = partitions(consumer, outTopic);
    if (!consumer.assignment().containsAll(out)) {
      consumer.assign(out);
    }
    long end = System.nanoTime() + STEP.toNanos();
    List<Long> lags = new ArrayList<>();
    while (System.nanoTime() < end) {
      if (out.isEmpty()) {
        Thread.sleep(POLL);
        continue;
      }
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        lags.add(Math.max(0, System.currentTimeMillis() - committedAt(record)));
      }
    }
    long[] sorted = lags.stream().mapToLong(Long::longValue).sorted().toArray();
    samples.add(
        new RunSample(
            seconds(),
            endOffsets(admin, partitions(consumer, inTopic)),
            out.stream().mapToLong(consumer::position).sum(),
            lakePosition(admin),
            sorted.length == 0 ? -1 : sorted[sorted.length / 2],
            sorted.length == 0 ? -1 : sorted[sorted.length - 1]));
  }

  /**
   * Returns the commit time in milliseconds. A tombstone has none, but follows its event
   * immediately.
   */
  private static long committedAt(ConsumerRecord<byte[], byte[]> event) {
    if (event.value() == null) {
      return event.timestamp();
    }
    try {
      JsonNode time = JSON.readTree(event.value()).at("/source/ts_ms");
      return time.isIntegralNumber() ? time.asLong() : event.timestamp();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<TopicPartition> partitions(
      KafkaConsumer<byte[], byte[]> consumer, String topic) {
    return consumer.partitionsFor(topic).stream()
        .map(info -> new TopicPartition(topic, info.partition()))
        .toList();
  }

  private static long endOffsets(Admin admin, List<TopicPartition> partitions)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
    partitions.forEach(partition -> latest.put(partition, OffsetSpec.latest()));
    return admin.listOffsets(latest).all().get().values().stream()
        .mapToLong(ListOffsetsResultInfo::offset)
        .sum();
  }

  private long lakePosition(Admin admin) throws ExecutionException, InterruptedException {
    return admin
        .listConsumerGroupOffsets(lakeGroup)
        .partitionsToOffsetAndMetadata()
        .get()
        .entrySet()
        .stream()
        .filter(entry -> entry.getKey().topic().equals(outTopic) && entry.getValue() != null)
        .mapToLong(entry -> entry.getValue().offset())
        .sum();
  }

  @Override
  public void close() {
    isRunning = false;
    try {
      thread.join(STOP_WAIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new QuickstartException("Interrupted while stopping the meter", e);
    }
  }
}
