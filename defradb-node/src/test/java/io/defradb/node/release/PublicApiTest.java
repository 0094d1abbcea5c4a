package io.defradb.node.release;

import static io.defradb.node.testing.TestNodes.sendRequest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import io.defradb.telemetry.MetricNames;
import io.defradb.testing.PublicNames;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that use the HTTP API, and dashboards, keep working. */
class PublicApiTest {
  private static final String REFERENCE = "$ref";

  @TempDir Path root;

  @Test
  void givenTheRoutesOfReleasedBuilds_thenEachIsHereWithItsParametersAndMembers() throws Exception {
    JsonNode document;
    try (DefraNode node = DefraNode.start(TestNodes.inMemory(root))) {
      document = new ObjectMapper().readTree(sendRequest(node, "GET", "/openapi.json", "").body());
    }
    var names = new TreeSet<String>();
    document
        .get("paths")
        .properties()
        .forEach(path ->
            path.getValue()
                .properties()
                .forEach(method -> {
                  String route = method.getKey() + " " + path.getKey();
                  names.add(route);
                  describe(route, method.getValue(), document, names);
                }));
    PublicNames.assertKept("http-api", names);
  }

  private static void describe(
      String route, JsonNode operation, JsonNode document, TreeSet<String> names) {
    for (JsonNode parameter : operation.path("parameters")) {
      names.add(
          route
              + " "
              + parameter.get("in").asText()
              + " parameter "
              + parameter.get("name").asText());
    }
    for (JsonNode content : operation.path("requestBody").path("content")) {
      members(route + " takes ", content.path("schema"), document, names, List.of());
    }
    operation
        .path("responses")
        .properties()
        .forEach(response -> {
          for (JsonNode content : response.getValue().path("content")) {
            String answer = route + " answers " + response.getKey() + " ";
            members(answer, content.path("schema"), document, names, List.of());
          }
        });
  }

  /** Adds the path of every member of the schema. {@code open} are the enclosing types. */
  private static void members(
      String path, JsonNode schema, JsonNode document, TreeSet<String> names, List<String> open) {
    if (schema.has(REFERENCE)) {
      String type = schema.get(REFERENCE).asText();
      if (!open.contains(type)) {
        List<String> within = new ArrayList<>(open);
        within.add(type);
        members(path, document.at(type.substring(1)), document, names, within);
      }
      return;
    }
    schema
        .path("properties")
        .properties()
        .forEach(member -> {
          names.add(path + member.getKey());
          members(path + member.getKey() + ".", member.getValue(), document, names, open);
        });
    members(schema, "items", path, document, names, open);
    members(schema, "additionalProperties", path + "*.", document, names, open);
    for (String choice : List.of("oneOf", "anyOf", "allOf")) {
      schema.path(choice).forEach(one -> members(path, one, document, names, open));
    }
  }

  private static void members(
      JsonNode schema,
      String part,
      String path,
      JsonNode document,
      TreeSet<String> names,
      List<String> open) {
    if (schema.path(part).isObject()) {
      members(path, schema.get(part), document, names, open);
    }
  }

  @Test
  void givenTheMetricsOfReleasedBuilds_thenEachHasItsName() throws Exception {
    List<String> names = new ArrayList<>();
    for (Field field : MetricNames.class.getDeclaredFields()) {
      if (Modifier.isPublic(field.getModifiers()) && field.getType() == String.class) {
        names.add((String) field.get(null));
      }
    }
    PublicNames.assertKept("metrics", names);
  }
}
