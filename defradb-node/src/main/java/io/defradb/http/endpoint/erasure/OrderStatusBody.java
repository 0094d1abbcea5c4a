package io.defradb.http.endpoint.erasure;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.db.erasure.ErasureStatus;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The status of an order, as the HTTP API shows it.
 *
 * @param states the number of nodes in each state that occurs
 * @param details {@code null} in a list of orders
 */
record OrderStatusBody(
    String order,
    String collection,
    int documents,
    Instant time,
    String signer,
    boolean complete,
    Map<String, Long> states,
    @JsonUnwrapped @Nullable Details details) {
  private static final String TABLES =
      "unknown: the node does not see whether the consumers of these topics have applied the erasure, or whether Kafka has removed the earlier records. Compaction misses them in a topic that has got more partitions";

  static OrderStatusBody of(ErasureStatus status, boolean isDetailed) {
    ErasureOrder order = status.order();
    Map<String, Long> states = new LinkedHashMap<>();
    status.nodes().stream()
        .map(ErasureStatus.Node::state)
        .sorted()
        .forEach(state -> states.merge(word(state), 1L, Long::sum));
    return new OrderStatusBody(
        order.id(),
        order.collection(),
        order.docIds().size(),
        order.time(),
        status.signer(),
        status.isComplete(),
        states,
        isDetailed ? Details.of(status) : null);
  }

  record Details(
      List<Node> nodes,
      List<Consumer> consumers,
      @JsonInclude(NON_EMPTY) List<Topic> topics,
      @Nullable String tables) {
    static Details of(ErasureStatus status) {
      return new Details(
          status.nodes().stream()
              .map(it -> new Node(it.peerId(), it.name(), word(it.state()), it.time(), it.detail()))
              .toList(),
          status.consumers().entrySet().stream()
              .map(it -> new Consumer(it.getKey(), it.getValue()))
              .toList(),
          status.topics().stream()
              .map(it ->
                  new Topic(it.peerId(), it.connector(), it.name(), it.isSettled(), it.detail()))
              .toList(),
          status.topics().isEmpty() ? null : TABLES);
    }
  }

  record Node(
      @JsonProperty("peerID") String peerId,
      @JsonInclude(NON_EMPTY) String name,
      String state,
      @Nullable Instant time,
      @JsonInclude(NON_EMPTY) String detail) {}

  record Consumer(String name, boolean read) {}

  record Topic(
      @JsonProperty("peerID") String peerId,
      String connector,
      String topic,
      boolean settled,
      @JsonInclude(NON_EMPTY) String detail) {}

  private static String word(ErasureStatus.State state) {
    return state.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
