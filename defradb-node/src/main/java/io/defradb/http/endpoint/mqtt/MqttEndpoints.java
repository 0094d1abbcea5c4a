package io.defradb.http.endpoint.mqtt;

import com.fasterxml.jackson.annotation.JsonRawValue;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.mqtt.MqttIntake.Count;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.endpoint.SeparateEndpoint;
import io.defradb.http.endpoint.node.NodeControl;
import io.defradb.json.Required;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.text.Utf8;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Defines the endpoints for the subscription to an MQTT broker, and for its rejected messages. */
public final class MqttEndpoints {
  private static final int PAGE_MAX = 100;

  private final NodeControl node;

  private record Status(
      String broker,
      boolean connected,
      String problem,
      long stored,
      long repeated,
      long ignored,
      long rejected,
      long kept,
      List<String> warnings,
      @Nullable Instant lastMessage) {
    static Status of(MqttIntake.Status it) {
      ToLongFunction<Count> counts = count -> it.counts().getOrDefault(count, 0L);
      return new Status(
          it.broker(),
          it.isConnected(),
          it.problem(),
          counts.applyAsLong(Count.STORED),
          counts.applyAsLong(Count.REPEATED),
          counts.applyAsLong(Count.IGNORED),
          counts.applyAsLong(Count.REJECTED),
          it.kept(),
          it.warnings(),
          it.lastMessage());
    }
  }

  private record Rejected(
      @Nullable String member,
      long number,
      Instant time,
      String topic,
      String collection,
      String reason,
      int size,
      @Nullable String payload,
      @Nullable String payloadHex) {
    static Rejected of(@Nullable String member, MqttIntake.Rejection it) {
      boolean isText = Utf8.firstInvalid(it.payload().unsafeArray()) < 0;
      return new Rejected(
          member,
          it.number(),
          it.time(),
          it.topic(),
          it.collection(),
          it.reason(),
          it.size(),
          isText ? it.payload().toUtf8() : null,
          isText ? null : it.payload().toHex());
    }
  }

  private record Trial(
      @Required String topic, String payload, String rules, SortedMap<String, String> labels) {}

  private record Preview(
      String rule,
      String collection,
      Count result,
      @JsonRawValue @Nullable String document,
      String reason) {
    static Preview of(MqttIntake.Preview it) {
      String document = it.document().isEmpty() ? null : it.document();
      return new Preview(it.filter(), it.collection(), it.result(), document, it.reason());
    }
  }

  private record Discarded(long count) {}

  public MqttEndpoints(NodeControl node) {
    this.node = node;
  }

  public List<Endpoint> all() {
    return List.of(
        new SeparateEndpoint(
            operation(
                    Permission.PEER_READ,
                    Method.GET,
                    "",
                    "status",
                    "Show the subscription to the MQTT broker")
                .answers(Status.class),
            call -> status()),
        new SeparateEndpoint(
            operation(
                    Permission.NODE_DUMP,
                    Method.GET,
                    "/rejected",
                    "rejected",
                    "List up to 100 rejected MQTT messages, oldest first")
                .queryInteger("after", "Only messages with greater numbers")
                .answersListOf(Rejected.class),
            this::rejections),
        new SeparateEndpoint(
            Operation.open(
                    Method.GET,
                    "/mqtt/rejected/members",
                    "mqtt_members",
                    "mqtt",
                    "List samples of the members' rejected messages, in the collections that the caller may read")
                .codedErrors()
                .answersListOf(Rejected.class),
            this::samples),
        new SeparateEndpoint(
            operation(
                    Permission.PEER_READ,
                    Method.POST,
                    "/try",
                    "try",
                    "Show what rules would make of a message")
                .jsonBody(Trial.class)
                .answersListOf(Preview.class),
            this::preview),
        new SeparateEndpoint(
            operation(
                    Permission.SCHEMA_CHANGE,
                    Method.POST,
                    "/rejected/retry",
                    "retry",
                    "Store the rejected MQTT messages that fit now")
                .answers(MqttIntake.Retry.class),
            call -> retry()),
        new SeparateEndpoint(
            operation(
                    Permission.SCHEMA_CHANGE,
                    Method.DELETE,
                    "/rejected",
                    "discard",
                    "Delete rejected MQTT messages")
                .queryInteger("up_to", "Only messages up to this number")
                .answers(Discarded.class),
            this::discard));
  }

  private static Operation operation(
      Permission permission, Method method, String path, String id, String summary) {
    return Operation.guarded(permission, method, "/mqtt" + path, "mqtt_" + id, "mqtt", summary)
        .codedErrors();
  }

  private Response status() {
    return Response.json(
        Status.of(node.mqtt().map(MqttIntake::status).orElse(MqttIntake.Status.NONE)));
  }

  private Response rejections(HttpCall call) {
    call.requireGranted(
        Permission.NODE_DUMP,
        MqttEndpoints::hasProtectedTypes,
        "listing messages on a node with protected types");
    long after = number(call, "after", 0);
    List<Rejected> all = new ArrayList<>();
    node.mqtt()
        .ifPresent(intake ->
            intake.rejections(after, PAGE_MAX).forEach(it -> all.add(Rejected.of(null, it))));
    if (after == 0) {
      all.addAll(memberSamples().toList());
    }
    return Response.json(all);
  }

  /** A message has no owner yet, so only administrators see those of a type with a policy. */
  private Response samples(HttpCall call) {
    Set<String> readable =
        call.transactSeparately(
            true,
            transaction ->
                transaction.catalog().active().stream()
                    .filter(type ->
                        type.policy() == null && call.principal().rights().mayRead(type.name()))
                    .map(CollectionVersion::name)
                    .collect(Collectors.toSet()));
    return Response.json(memberSamples().filter(it -> readable.contains(it.collection())).toList());
  }

  private Stream<Rejected> memberSamples() {
    return node.mqttSamples().entrySet().stream()
        .flatMap(member -> member.getValue().stream().map(it -> Rejected.of(member.getKey(), it)));
  }

  private Response preview(HttpCall call) {
    Trial body = call.bodyJson(Trial.class);
    return Response.json(
        node.tryMqtt(body.rules(), body.labels(), body.topic(), Bytes.utf8(body.payload())).stream()
            .map(Preview::of)
            .toList());
  }

  private static boolean hasProtectedTypes(Transaction transaction) {
    return transaction.catalog().active().stream().anyMatch(type -> type.policy() != null);
  }

  private Response retry() {
    return Response.json(node.mqtt().map(MqttIntake::retry).orElse(new MqttIntake.Retry(0, 0)));
  }

  private Response discard(HttpCall call) {
    long upTo = number(call, "up_to", Long.MAX_VALUE);
    return Response.json(new Discarded(node.mqtt().map(it -> it.discard(upTo)).orElse(0L)));
  }

  private static long number(HttpCall call, String name, long otherwise) {
    String text = call.query(name);
    if (text != null && !text.matches("\\d{1,18}")) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, name + " must be the number of a message");
    }
    return text == null ? otherwise : Long.parseLong(text);
  }
}
