package io.defradb.streams.run;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The CLI subcommand {@code show}, which prints a Kafka topic's records, so that users without
 * Kafka's tools can see the output of a Streams example.
 */
@Command(
    name = "show",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Print the committed records of a topic, and new ones as they arrive.",
      "Each line has the key, a tab and the value, which is empty for a tombstone."
    })
public final class ShowCommand implements Callable<Integer> {
  private static final Duration POLL = Duration.ofMillis(200);

  @CommandLine.Spec CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

  @Option(
      names = "--bootstrap",
      paramLabel = "HOST:PORT",
      required = true,
      description = "One or several brokers of the cluster, separated by commas.")
  private String bootstrap = "";

  @Option(names = "--topic", required = true, description = "Which topic.")
  private String topic = "";

  @Option(names = "--once", description = "End after the current content of the topic.")
  private boolean isOnce;

  @Option(
      names = {"-s", "--setting"},
      paramLabel = "KEY=VALUE",
      description = "Any further setting of a Kafka consumer. Can be repeated.")
  private Map<String, String> more = new LinkedHashMap<>();

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    Map<String, Object> settings = new LinkedHashMap<>();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("isolation.level", "read_committed");
    settings.put("allow.auto.create.topics", false);
    settings.putAll(more);
    var texts = new StringDeserializer();
    try (var consumer = new KafkaConsumer<String, @Nullable String>(settings, texts, texts)) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(topic).stream()
              .map(info -> new TopicPartition(topic, info.partition()))
              .toList();
      if (partitions.isEmpty()) {
        spec.commandLine().getErr().println("Error: there is no topic " + topic + " yet.");
        return 1;
      }
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (!isOnce || !hasReached(consumer, ends)) {
        for (ConsumerRecord<String, @Nullable String> record : consumer.poll(POLL)) {
          String value = record.value();
          out.println(record.key() + "\t" + (value == null ? "" : value));
        }
        out.flush();
        if (System.out
            .checkError()) { // Returns whether the output was closed, as by | head; the writer does
          // not throw.
          return 0;
        }
      }
    }
    return 0;
  }

  /** Compares positions, because the markers of transactions have offsets, too. */
  private static boolean hasReached(KafkaConsumer<?, ?> consumer, Map<TopicPartition, Long> ends) {
    Set<Map.Entry<TopicPartition, Long>> all = ends.entrySet();
    return all.stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
  }
}
