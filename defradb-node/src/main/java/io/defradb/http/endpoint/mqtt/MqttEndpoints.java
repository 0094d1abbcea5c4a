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
import io.defradb.text.Utf8;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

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
      "time":{"type":"string"},"topic":{"type":"string"},"collection":{"type":"string"},
      "reason":{"type":"string"},"size":{"type":"integer"},"payload":{"type":"string"},
      "payloadHex":{"type":"string"}}}}\
      """;

  private final Supplier<Optional<MqttIntake>> intake;

  private record Route(Operation operation, Function<HttpCall, JsonWriter> handler)
      implements Endpoint {
    @Override
    public Response handle(HttpCall call) {
      if (call.hasTransaction()) {
        throw new DefraException(
            ErrorCode.UNSUPPORTED, "this operation cannot be part of a transaction");
      }
      return Response.json(handler.apply(call));
    }
  }

  public MqttEndpoints(Supplier<Optional<MqttIntake>> intake) {
    this.intake = intake;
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
    MqttIntake.Status status = intake.get().map(MqttIntake::status).orElse(MqttIntake.Status.NONE);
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
    for (MqttIntake.Rejection message :
        intake.get().map(it -> it.rejections(after, PAGE_MAX)).orElse(List.of())) {
      json.beginObject().name("number").number(message.number());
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
    return json.endArray();
  }

  private static boolean hasProtectedTypes(Transaction transaction) {
    return transaction.catalog().active().stream().anyMatch(type -> type.policy() != null);
  }

  private JsonWriter retry() {
    MqttIntake.Retry result =
        intake.get().map(MqttIntake::retry).orElse(new MqttIntake.Retry(0, 0));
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
    long count = intake.get().map(it -> it.discard(upTo)).orElse(0L);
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
