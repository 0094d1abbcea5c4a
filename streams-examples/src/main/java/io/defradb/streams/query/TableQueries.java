package io.defradb.streams.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.streams.events.JsonSerde;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsMetadata;
import org.apache.kafka.streams.ThreadMetadata;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.errors.InvalidStateStorePartitionException;
import org.apache.kafka.streams.state.HostInfo;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * Runs interactive queries on a Kafka Streams state store whose rows are distributed over several
 * application instances. The application's metadata names the instance that has a row, which is
 * then requested over HTTP with {@code local=true}. Thread-safe.
 *
 * <p>While partitions move, queries fail with {@link InvalidStateStoreException} and never return
 * partial results.
 */
final class TableQueries {
  private static final Duration PEER_WAIT = Duration.ofSeconds(5);

  private final KafkaStreams streams;
  private final HostInfo here;
  private final QueryableTable table;
  private final HttpClient peers = HttpClient.newBuilder().connectTimeout(PEER_WAIT).build();
  private final ObjectMapper json = JsonSerde.mapper();

  TableQueries(KafkaStreams streams, HostInfo here, QueryableTable table) {
    this.streams = streams;
    this.here = here;
    this.table = table;
  }

  /** Returns a row, {@code null} if it does not exist or was deleted. */
  @Nullable JsonNode row(String key, boolean isLocal) {
    var metadata = streams.queryMetadataForKey(table.store(), key, new StringSerializer());
    HostInfo holder = metadata.activeHost();
    if (holder.port() < 0) {
      throw new InvalidStateStoreException("no instance has the row now");
    }
    if (!isLocal && !holder.equals(here)) {
      String path = "/" + table.path() + "/" + encoded(key) + "?local=true";
      JsonNode answer = ask(holder, path).content();
      return answer.isNull() ? null : answer;
    }
    // Reads only the key's partition, so that the query fails instead of finding no row if that has
    // moved away.
    var rows = streams.store(parameters().withPartition(metadata.partition()));
    return table.shown().apply(rows.get(key));
  }

  /**
   * Returns at most {@code limit} rows, ordered by key.
   *
   * @param from the first key, {@code null} = from the beginning
   * @param to the last key, {@code null} = to the end
   */
  List<JsonNode> rows(@Nullable String from, @Nullable String to, int limit) {
    var path = new StringBuilder("/" + table.path() + "?local=true&limit=").append(limit);
    path.append(from == null ? "" : "&from=" + encoded(from));
    path.append(to == null ? "" : "&to=" + encoded(to));
    List<JsonNode> found = new ArrayList<>();
    for (PartialResult partialResult : whole(rowsHere(from, to, limit), path.toString())) {
      partialResult.content().forEach(found::add);
    }
    found.sort(Comparator.comparing(row -> row.path(table.keyName()).asText()));
    return found.subList(0, Math.min(limit, found.size()));
  }

  /**
   * Returns this instance's rows, at most {@code limit} of each partition, because rows are ordered
   * only within a partition.
   */
  PartialResult rowsHere(@Nullable String from, @Nullable String to, int limit) {
    ArrayNode found = JsonNodeFactory.instance.arrayNode();
    List<Integer> partitions =
        read(store -> {
          try (var rows = store.range(from, to)) {
            found.addAll(shown(rows, limit));
          }
        });
    return new PartialResult(found, partitions);
  }

  /** Returns the number of rows. */
  long count() {
    return whole(countHere(), "/count?local=true").stream()
        .mapToLong(partialResult -> partialResult.content().asLong())
        .sum();
  }

  /** Returns the number of rows on this instance. */
  PartialResult countHere() {
    var count = new LongAdder();
    List<Integer> partitions =
        read(store -> {
          try (var rows = store.all()) {
            while (rows.hasNext()) {
              count.add(table.shown().apply(rows.next().value) == null ? 0 : 1);
            }
          }
        });
    return new PartialResult(JsonNodeFactory.instance.numberNode(count.sum()), partitions);
  }

  /** Returns this instance's part and those that all others return for {@code path}. */
  private List<PartialResult> whole(PartialResult own, String path) {
    List<PartialResult> parts = new ArrayList<>(List.of(own));
    for (HostInfo other : others()) {
      parts.add(ask(other, path));
    }
    PartialResult.requireWhole(parts, allPartitions());
    return parts;
  }

  /** Returns as many partitions as the largest input topic of the application has. */
  private Set<Integer> allPartitions() {
    Set<Integer> all = new HashSet<>();
    for (StreamsMetadata instance : streams.metadataForAllStreamsClients()) {
      instance.topicPartitions().forEach(partition -> all.add(partition.partition()));
    }
    return all;
  }

  /** Passes each local partition of the table to {@code reader} and returns their numbers. */
  private List<Integer> read(Consumer<ReadOnlyKeyValueStore<String, JsonNode>> reader) {
    List<Integer> read = new ArrayList<>();
    for (int partition : partitions()) {
      try {
        reader.accept(streams.store(parameters().withPartition(partition)));
        read.add(partition);
      } catch (InvalidStateStorePartitionException e) {
        // The local task with this number belongs to another part of the topology, which does not
        // contain the table.
      }
    }
    return read;
  }

  /** Returns the partitions of the tasks on this instance. */
  private Set<Integer> partitions() {
    Set<Integer> partitions = new HashSet<>();
    for (ThreadMetadata thread : streams.metadataForLocalThreads()) {
      if (!thread.threadState().equals("RUNNING")) {
        throw new InvalidStateStoreException("partitions move");
      }
      thread.activeTasks().forEach(task -> partitions.add(task.taskId().partition()));
    }
    return partitions;
  }

  private List<JsonNode> shown(KeyValueIterator<String, JsonNode> rows, int limit) {
    List<JsonNode> found = new ArrayList<>();
    while (found.size() < limit && rows.hasNext()) {
      var row = rows.next();
      JsonNode content = table.shown().apply(row.value);
      if (content != null) {
        ObjectNode shown = JsonNodeFactory.instance.objectNode();
        shown.put(table.keyName(), row.key);
        content.properties().forEach(field -> shown.set(field.getKey(), field.getValue()));
        found.add(shown);
      }
    }
    return found;
  }

  /** Returns the other instances that have a part of the table. */
  private List<HostInfo> others() {
    return streams.streamsMetadataForStore(table.store()).stream()
        .filter(instance -> !instance.topicPartitions().isEmpty())
        .map(instance -> instance.hostInfo())
        .filter(host -> !host.equals(here))
        .distinct()
        .toList();
  }

  private PartialResult ask(HostInfo host, String path) {
    URI uri = URI.create("http://" + host.host() + ":" + host.port() + path);
    try {
      HttpResponse<byte[]> answer =
          peers.send(
              HttpRequest.newBuilder(uri).timeout(PEER_WAIT).build(),
              HttpResponse.BodyHandlers.ofByteArray());
      if (answer.statusCode() == 200 || answer.statusCode() == 404) {
        String partitions = answer.headers().firstValue(PartialResult.PARTITIONS).orElse("");
        return PartialResult.of(json.readTree(answer.body()), partitions);
      }
      throw new InvalidStateStoreException(uri + " responded with " + answer.statusCode());
    } catch (IOException e) {
      throw new InvalidStateStoreException(uri + " cannot be asked: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InvalidStateStoreException(uri + " was not waited for", e);
    }
  }

  private StoreQueryParameters<ReadOnlyKeyValueStore<String, JsonNode>> parameters() {
    return StoreQueryParameters.fromNameAndType(table.store(), QueryableStoreTypes.keyValueStore());
  }

  /** Encodes text for both paths and queries; a plus means a space only in queries. */
  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
