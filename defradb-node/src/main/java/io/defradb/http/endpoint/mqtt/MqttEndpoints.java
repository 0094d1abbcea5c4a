package io.defradb.http.endpoint.mqtt;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.endpoint.node.NodeControl;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.text.Utf8;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Defines the endpoints for the subscription to an MQTT broker, and for its rejected messages. */
public final class MqttEndpoints {
  private static final int PAGE_MAX = 100;
  private static final String NUMBER = "{\"type\":\"integer\"}";

  private static final String STATUS =
      """
      {"type":"object","properties":{"broker":{"type":"string"},"connected":{"type":"boolean"},
      "problem":{"type":"string"},"stored":{"type":"integer"},"repeated":{"type":"integer"},
      "ignored":{"type":"integer"},"rejected":{"type":"integer"},"kept":{"type":"integer"},
      "lastMessage":{"type":"string"},"warnings":{"type":"array","items":{"type":"string"}}}}\
      """;

  private static final String REJECTIONS =
      """
      {"type":"array","items":{"type":"object","properties":{"number":{"type":"integer"},
      "member":{"type":"string"},"time":{"type":"string"},"topic":{"type":"string"},"collection":{"type":"string"},
      "reason":{"type":"string"},"size":{"type":"integer"},"payload":{"type":"string"},
      "payloadHex":{"type":"string"}}}}\
      """;

  private static final JsonShape TRIAL =
      JsonShape.of("trial")
          .text("topic")
          .text("payload")
          .text("rules")
          .with("labels", new JsonType.MapOf(JsonType.Simple.TEXT))
          .requiring("topic");
  private static final JsonShape PREVIEW =
      JsonShape.of("preview")
          .text("rule")
          .text("collection")
          .text("result")
          .with("document", JsonType.Simple.OBJECT)
          .text("reason");

  private final NodeControl node;

  private record Route(Operation operation, Function<HttpCall, JsonWriter> handler)
      implements Endpoint {
    @Override
    public Response handle(HttpCall call) {
      call.requireNoTransaction();
      return Response.json(handler.apply(call));
    }
  }

  public MqttEndpoints(NodeControl node) {
    this.node = node;
  }

  public List<Endpoint> all() {
    return List.of(
        new Route(
            operation(
                    Permission.PEER_READ,
                    Method.GET,
                    "",
                    "status",
                    "Show the subscription to the MQTT broker")
                .answers(STATUS),
            call -> status()),
        new Route(
            operation(
                    Permission.NODE_DUMP,
                    Method.GET,
                    "/rejected",
                    "rejected",
                    "List up to 100 rejected MQTT messages, oldest first")
                .query("after", "Only messages with greater numbers", NUMBER)
                .answers(REJECTIONS),
            this::rejections),
        new Route(
            Operation.open(
                    Method.GET,
                    "/mqtt/rejected/members",
                    "mqtt_members",
                    "mqtt",
                    "List samples of the members' rejected messages, in the collections that the caller may read")
                .codedErrors()
                .answers(REJECTIONS),
            this::samples),
        new Route(
            operation(
                    Permission.PEER_READ,
                    Method.POST,
                    "/try",
                    "try",
                    "Show what rules would make of a message")
                .jsonBody(TRIAL)
                .answers("{\"type\":\"array\",\"items\":" + PREVIEW.schema() + "}"),
            this::preview),
        new Route(
            operation(
                    Permission.SCHEMA_CHANGE,
                    Method.POST,
                    "/rejected/retry",
                    "retry",
                    "Store the rejected MQTT messages that fit now")
                .answers(
                    "{\"type\":\"object\",\"properties\":{\"stored\":%s,\"rejected\":%s}}"
                        .formatted(NUMBER, NUMBER)),
            call -> retry()),
        new Route(
            operation(
                    Permission.SCHEMA_CHANGE,
                    Method.DELETE,
                    "/rejected",
                    "discard",
                    "Delete rejected MQTT messages")
                .query("up_to", "Only messages up to this number", NUMBER)
                .answers("{\"type\":\"object\",\"properties\":{\"count\":%s}}".formatted(NUMBER)),
            this::discard));
  }

  private static Operation operation(
      Permission permission, Method method, String path, String id, String summary) {
    return Operation.guarded(permission, method, "/mqtt" + path, "mqtt_" + id, "mqtt", summary)
        .codedErrors();
  }

  private JsonWriter status() {
    MqttIntake.Status status = node.mqtt().map(MqttIntake::status).orElse(MqttIntake.Status.NONE);
    var json = new JsonWriter().beginObject().name("broker").string(status.broker());
    json.name("connected").bool(status.isConnected()).name("problem").string(status.problem());
    for (MqttIntake.Count count : MqttIntake.Count.values()) {
      json.name(count.label()).number(status.counts().getOrDefault(count, 0L));
    }
    json.name("kept").number(status.kept()).name("warnings").beginArray();
    status.warnings().forEach(json::string);
    json.endArray();
    Optional.ofNullable(status.lastMessage())
        .ifPresent(time -> json.name("lastMessage").string(time.toString()));
    return json.endObject();
  }

  private JsonWriter rejections(HttpCall call) {
    call.requireGranted(
        Permission.NODE_DUMP,
        MqttEndpoints::hasProtectedTypes,
        "listing messages on a node with protected types");
    long after = number(call, "after", 0);
    var json = new JsonWriter().beginArray();
    node.mqtt()
        .ifPresent(intake ->
            intake.rejections(after, PAGE_MAX).forEach(it -> write(json.beginObject(), it)));
    if (after == 0) {
      writeSamples(json, any -> true);
    }
    return json.endArray();
  }

  /** A message has no owner yet, so only administrators see those of a type with a policy. */
  private JsonWriter samples(HttpCall call) {
    Set<String> readable =
        call.transactSeparately(
            true,
            transaction ->
                transaction.catalog().active().stream()
                    .filter(type ->
                        type.policy() == null && call.principal().rights().mayRead(type.name()))
                    .map(CollectionVersion::name)
                    .collect(Collectors.toSet()));
    return writeSamples(new JsonWriter().beginArray(), readable::contains).endArray();
  }

  private JsonWriter writeSamples(JsonWriter json, Predicate<String> isShown) {
    node.mqttSamples()
        .forEach((member, samples) ->
            samples.stream()
                .filter(it -> isShown.test(it.collection()))
                .forEach(it -> write(json.beginObject().name("member").string(member), it)));
    return json;
  }

  /** Writes the fields of a message, and ends its object. */
  private static void write(JsonWriter json, MqttIntake.Rejection message) {
    json.name("number").number(message.number());
    json.name("time").string(message.time().toString()).name("topic").string(message.topic());
    json.name("collection").string(message.collection()).name("reason").string(message.reason());
    json.name("size").number(message.size());
    if (Utf8.firstInvalid(message.payload().unsafeArray()) < 0) {
      json.name("payload").string(message.payload().toUtf8());
    } else {
      json.name("payloadHex").string(message.payload().toHex());
    }
    json.endObject();
  }

  private JsonWriter preview(HttpCall call) {
    JsonMembers body = call.bodyJson(TRIAL);
    Map<String, String> labels = new TreeMap<>();
    body.get("labels")
        .properties()
        .forEach(it -> labels.put(it.getKey(), it.getValue().asText("")));
    var json = new JsonWriter().beginArray();
    for (MqttIntake.Preview preview :
        node.tryMqtt(
            body.text("rules"), labels, body.text("topic"), Bytes.utf8(body.text("payload")))) {
      json.beginObject()
          .name("rule")
          .string(preview.filter())
          .name("collection")
          .string(preview.collection());
      json.name("result").string(preview.result().label());
      if (!preview.document().isEmpty()) {
        byte[] document = Bytes.utf8(preview.document()).toArray();
        json.name("document").raw(document, 0, document.length);
      }
      json.name("reason").string(preview.reason()).endObject();
    }
    return json.endArray();
  }

  private static boolean hasProtectedTypes(Transaction transaction) {
    return transaction.catalog().active().stream().anyMatch(type -> type.policy() != null);
  }

  private JsonWriter retry() {
    MqttIntake.Retry result = node.mqtt().map(MqttIntake::retry).orElse(new MqttIntake.Retry(0, 0));
    return new JsonWriter()
        .beginObject()
        .name("stored")
        .number(result.stored())
        .name("rejected")
        .number(result.rejected())
        .endObject();
  }

  private JsonWriter discard(HttpCall call) {
    long upTo = number(call, "up_to", Long.MAX_VALUE);
    long count = node.mqtt().map(it -> it.discard(upTo)).orElse(0L);
    return new JsonWriter().beginObject().name("count").number(count).endObject();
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
