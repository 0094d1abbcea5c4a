package io.defradb.simulation.worker;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Struct;

/** Holds the topics of a run, and responds to the requests of Kafka's admin client. */
public final class Broker {
  private static final Node NODE = new Node(1, "broker", 9092);

  private final InstantSource clock;
  private final Map<String, Topic> topics = new TreeMap<>();

  Broker(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns the DocID in the key of a record. */
  public static String docId(ConnectRecord<?> record) {
    return ((Struct) record.key()).getString("docID");
  }

  public Topic create(String name, int partitions) {
    topics.put(name, new Topic(name, partitions, clock));
    return topic(name);
  }

  boolean has(String name) {
    return topics.containsKey(name);
  }

  Topic topic(String name) {
    return Objects.requireNonNull(topics.get(name), name);
  }

  List<TopicPartition> partitions() {
    return topics.values().stream().flatMap(Topic::partitions).toList();
  }

  Admin admin() {
    InvocationHandler requests =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "describeTopics" -> describe(topic(only(arguments[0], String.class)));
              case "describeConfigs" -> describe(only(arguments[0], ConfigResource.class));
              case "listOffsets" -> listOffsets((Map<?, ?>) arguments[0]);
              case "close" -> null;
              default -> throw new UnsupportedOperationException(method.getName());
            };
    return (Admin)
        Proxy.newProxyInstance(
            Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, requests);
  }

  private static <T> T only(Object items, Class<T> type) {
    return type.cast(((Collection<?>) items).iterator().next());
  }

  private static DescribeTopicsResult describe(Topic topic) {
    List<TopicPartitionInfo> partitions =
        topic
            .partitions()
            .map(it -> new TopicPartitionInfo(it.partition(), NODE, List.of(), List.of()))
            .toList();
    var description = new TopicDescription(topic.name, false, partitions, Set.of(), topic.id());
    return new DescribeTopicsResult(
        null, Map.of(topic.name, KafkaFuture.completedFuture(description))) {};
  }

  private DescribeConfigsResult describe(ConfigResource topic) {
    var config =
        new Config(
            List.of(
                new ConfigEntry(
                    "cleanup.policy", topic(topic.name()).isCompacted() ? "compact" : "delete"),
                new ConfigEntry(
                    "delete.retention.ms", Long.toString(Topic.TOMBSTONE_TIME.toMillis()))));
    return new DescribeConfigsResult(Map.of(topic, KafkaFuture.completedFuture(config))) {};
  }

  private ListOffsetsResult listOffsets(Map<?, ?> request) {
    Map<TopicPartition, KafkaFuture<ListOffsetsResultInfo>> found = new HashMap<>();
    request.forEach((key, which) -> {
      var partition = (TopicPartition) key;
      long end = topic(partition.topic()).end(partition.partition());
      // A search by time gets the first offset, from which its caller reads the records.
      long offset = which instanceof OffsetSpec.LatestSpec ? end : 0;
      found.put(
          partition,
          KafkaFuture.completedFuture(new ListOffsetsResultInfo(offset, 0, Optional.empty())));
    });
    return new ListOffsetsResult(found);
  }
}
