package io.defradb.fleet.mqtt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.stream.Collectors;

/** Converts a source to the JSON of a fleet's description, and back. */
public final class MqttSourceJson {
  private MqttSourceJson() {}

  /** Adds the fields of a source to an object. */
  public static void write(MqttSource source, ObjectNode json) {
    json.put("broker", source.broker()).put("version", source.version());
    json.put("qos", source.qos()).put("clientId", source.clientId());
    for (TopicRule rule : source.topics()) {
      ObjectNode node = json.withArrayProperty("topics").addObject();
      node.put("topic", rule.topic())
          .put("collection", rule.collection())
          .put("value", rule.value());
      rule.fields().forEach(node.putObject("fields")::put);
      rule.constants().forEach(node.putObject("set")::put);
      node.put("time", rule.time()).put("timeZone", rule.timeZone()).put("epoch", rule.epoch());
      node.put("update", rule.isUpdating());
      if (!rule.each().isEmpty()) {
        node.put("each", rule.each());
      }
      if (!rule.newest().isEmpty()) {
        node.put("newest", rule.newest());
      }
      if (rule.isOptional()) {
        node.put("optional", true);
      }
    }
  }

  /** Reads the result of {@link #write}. */
  public static MqttSource read(JsonNode json) {
    return new MqttSource(
        json.path("broker").asText(),
        json.path("version").asText(),
        json.path("qos").asInt(),
        json.path("clientId").asText(),
        json.path("topics").valueStream().map(MqttSourceJson::rule).toList());
  }

  private static TopicRule rule(JsonNode json) {
    return new TopicRule(
        json.path("topic").asText(),
        json.path("collection").asText(),
        json.path("value").asText(),
        strings(json.path("fields")),
        strings(json.path("set")),
        json.path("time").asText(),
        json.path("timeZone").asText(),
        json.path("epoch").asText(),
        json.path("update").asBoolean(),
        json.path("each").asText(),
        json.path("newest").asText(),
        json.path("optional").asBoolean());
  }

  private static Map<String, String> strings(JsonNode object) {
    return object
        .propertyStream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().asText()));
  }
}
