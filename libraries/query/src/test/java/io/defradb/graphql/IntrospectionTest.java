package io.defradb.graphql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import graphql.introspection.IntrospectionResultToSchema;
import graphql.language.Document;
import graphql.schema.GraphQLSchema;
import graphql.schema.idl.SchemaParser;
import graphql.schema.idl.UnExecutableSchemaGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The generated types equal the reference's. Only the descriptions have their own wording. */
class IntrospectionTest {
  static final String FULL_QUERY =
      """
      query IntrospectionQuery {
        __schema {
          queryType { name } mutationType { name } subscriptionType { name }
          types { ...FullType }
          directives { name description locations args { ...InputValue } }
        }
      }
      fragment FullType on __Type {
        kind name description
        fields(includeDeprecated: true) {
          name description args { ...InputValue } type { ...TypeRef } isDeprecated deprecationReason
        }
        inputFields { ...InputValue }
        interfaces { ...TypeRef }
        enumValues(includeDeprecated: true) { name description isDeprecated deprecationReason }
        possibleTypes { ...TypeRef }
      }
      fragment InputValue on __InputValue { name description type { ...TypeRef } defaultValue }
      fragment TypeRef on __Type {
        kind name ofType { kind name ofType { kind name ofType { kind name ofType { kind name } } } }
      }
      """;

  private final GraphqlParser graphqlParser = new GraphqlParser();

  @ParameterizedTest
  @ValueSource(strings = {"empty", "getting-started-user", "rich"})
  void givenASchema_whenIntrospected_thenTheTypesPrintAsTheReferences(String name) {
    JsonNode schema = sendRequest(name).get("__schema");
    assertThat(SchemaPrinter.print(schema)).isEqualTo(Recorded.kept(name + ".graphql"));
  }

  /**
   * The query of current clients with all options: {@code getIntrospectionQuery} of graphql-js 17.
   */
  static final String NEWEST_QUERY =
      """
      query IntrospectionQuery {
        __schema {
          description
          queryType { name kind } mutationType { name kind } subscriptionType { name kind }
          types { ...FullType }
          directives(includeDeprecated: true) {
            name description isRepeatable isDeprecated deprecationReason locations
            args(includeDeprecated: true) { ...InputValue }
          }
        }
      }
      fragment FullType on __Type {
        kind name description specifiedByURL isOneOf
        fields(includeDeprecated: true) {
          name description args(includeDeprecated: true) { ...InputValue }
          type { ...TypeRef } isDeprecated deprecationReason
        }
        inputFields(includeDeprecated: true) { ...InputValue }
        interfaces { ...TypeRef }
        enumValues(includeDeprecated: true) { name description isDeprecated deprecationReason }
        possibleTypes { ...TypeRef }
      }
      fragment InputValue on __InputValue {
        name description type { ...TypeRef } defaultValue isDeprecated deprecationReason
      }
      fragment TypeRef on __Type {
        kind name ofType { kind name ofType { kind name ofType { kind name ofType { kind name } } } }
      }
      """;

  @ParameterizedTest
  @ValueSource(strings = {"empty", "getting-started-user", "rich"})
  void givenAClientOfToday_whenItIntrospects_thenItCanBuildItsSchema(String name) {
    String sdl = Recorded.kept(name + ".sdl");
    requireValid(data(NEWEST_QUERY, sdl.isBlank() ? SdlCatalog.of() : SdlCatalog.of(sdl)));
  }

  @Test
  void givenTypesWithoutFieldsToWrite_whenIntrospected_thenNoTypeIsEmpty() {
    String sdl = "type Tag {posts: [Post]} type Post {tag: Tag} type Nothing {}";
    requireValid(data(NEWEST_QUERY, SdlCatalog.of(sdl)));
  }

  /**
   * Stores of earlier versions contain such types; one of them would hide all others from every
   * client.
   */
  @Test
  void givenNamesWithTwoUnderscores_whenIntrospected_thenTheOthersAreShown() {
    String sdl =
        "type Order {name: String __op: String x: __X @primary other: Other @primary}"
            + " type Other {orders: [Order] __tags: [Int!]} type __X {__op: String orders: [Order]}"
            + " type OnlyOne {__op: String}";
    JsonNode data = data(NEWEST_QUERY, SdlCatalog.of(sdl));
    requireValid(data);
    List<String> names = data.findValuesAsText("name");
    assertThat(names).contains("Order", "Other", "OnlyOne", "other", "orders");
    assertThat(names).noneMatch(name -> name.startsWith("__") && name.matches("__(op|X|tags).*"));
  }

  private static void requireValid(JsonNode data) {
    Map<String, Object> result =
        new ObjectMapper().convertValue(data, new TypeReference<Map<String, Object>>() {});

    Document document = new IntrospectionResultToSchema().createSchemaDefinition(result);
    GraphQLSchema schema =
        UnExecutableSchemaGenerator.makeUnExecutableSchema(
            new SchemaParser().buildRegistry(document));

    assertThat(schema.getQueryType().getFieldDefinition("commits")).isNotNull();
    assertThat(schema.getDirective("index").isRepeatable()).isTrue();
    for (JsonNode type : data.get("__schema").get("types")) {
      for (String members : List.of("fields", "inputFields", "enumValues")) {
        JsonNode there = type.get(members);
        assertThat(there.isNull() || !there.isEmpty()).as(members + " of " + type).isTrue();
      }
    }
  }

  /** Some clients first query which fields introspection supports. */
  @Test
  void givenIntrospectionItself_whenIntrospected_thenItShowsItsFieldsAndArguments() {
    String answer =
        data(
                "{ d: __type(name: \"__Directive\") { fields { name args { name } } }"
                    + " t: __type(name: \"__Type\") { fields { name args { name } } } }",
                SdlCatalog.of())
            .toString();
    assertThat(answer)
        .contains("{\"args\":[],\"name\":\"isRepeatable\"}")
        .contains("{\"args\":[{\"name\":\"includeDeprecated\"}],\"name\":\"inputFields\"}")
        .contains("{\"args\":[],\"name\":\"specifiedByURL\"}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"empty", "getting-started-user", "rich"})
  void givenTheFullRecord_whenIntrospected_thenAllButTheWordsIsEqual(String name)
      throws IOException {
    Optional<Path> record = Recorded.beside("reference/introspection/" + name + ".json");
    assumeTrue(record.isPresent(), "the reference's records are not beside the vectors");
    JsonNode expected = Recorded.parse(Files.readString(record.get())).get("data");
    assertThat(comparable(sendRequest(name)).toPrettyString())
        .isEqualTo(comparable(expected).toPrettyString());
  }

  @Test
  void givenOtherFieldsBeside_whenIntrospected_thenTheyAreNull() {
    SdlCatalog catalog = SdlCatalog.of("type U { name: String }");
    assertThat(
            data("{ __schema { queryType { name } } U { name } __typename }", catalog).toString())
        .isEqualTo(
            "{\"U\":null,\"__schema\":{\"queryType\":{\"name\":\"Query\"}},"
                + "\"__typename\":\"Query\"}");
  }

  @Test
  void givenAnUnknownType_whenQueried_thenItIsNull() {
    SdlCatalog catalog = SdlCatalog.of("type U { name: String }");
    assertThat(data("query($n: String!) { __type(name: $n) { name } }", catalog).toString())
        .isEqualTo("{\"__type\":null}");
  }

  private JsonNode sendRequest(String name) {
    String sdl = Recorded.kept(name + ".sdl");
    JsonNode data = data(FULL_QUERY, sdl.isBlank() ? SdlCatalog.of() : SdlCatalog.of(sdl));
    removeAdditions(data.get("__schema").get("types"));
    List.of("include", "skip", "deprecated")
        .forEach(it -> remove(data.at("/__schema/directives"), it));
    return data;
  }

  /**
   * Removes the comparisons of strings and IDs, times as fields and results of aggregates, buckets,
   * the order of creates, and analyses.
   */
  private static void removeAdditions(JsonNode types) {
    Map<String, JsonNode> byName = new HashMap<>();
    types.forEach(type -> byName.put(type.get("name").asText(), type));
    remove(byName.get("ExplainType").get("enumValues"), "analyze");
    if (byName.containsKey("DateTime__Bucket")) {
      List.of("DateTime__Bucket", "DateTime__BucketUnit").forEach(it -> remove(types, it));
    }
    byName.forEach((name, type) -> {
      if (name.matches("(ID|String|NotNullString)(OperatorBlock|FilterArg)")) {
        List.of("_gt", "_ge", "_lt", "_le").forEach(it -> remove(type.get("inputFields"), it));
      }
      JsonNode aggregated = byName.get(name + "NumericFieldsArg");
      for (JsonNode field : type.get("fields")) {
        if (field.get("args").findValuesAsText("name").contains("bucket")) {
          remove(field.get("args"), "bucket");
        }
        if (field.get("name").asText().startsWith("create_")) {
          remove(field.get("args"), "inputOrder");
        }
        if (field.get("name").asText().matches("_min|_max")
            && field.at("/type/name").asText().equals("JSON")) {
          ((ObjectNode) field.get("type")).put("name", "Float");
        }
        if (aggregated != null && field.at("/type/name").asText().equals("DateTime")) {
          remove(aggregated.get("enumValues"), field.get("name").asText());
        }
      }
    });
  }

  private static void remove(JsonNode members, String name) {
    List<String> names = new ArrayList<>();
    members.forEach(member -> names.add(member.get("name").asText()));
    assertThat(names).contains(name);
    ((ArrayNode) members).remove(names.indexOf(name));
  }

  private JsonNode data(String query, SdlCatalog catalog) {
    ParsedRequest parsed = graphqlParser.parse(query, null, Map.of("n", "Nope"), catalog);
    assertThat(parsed).isInstanceOf(ParsedRequest.IntrospectionResult.class);
    return Recorded.parse(((ParsedRequest.IntrospectionResult) parsed).dataJson().toUtf8());
  }

  /**
   * Returns a comparable form: lists sorted, descriptions reduced to their presence, and without
   * the types of introspection itself, which belong to a later edition.
   */
  private static JsonNode comparable(JsonNode node) {
    if (node.isArray()) {
      List<JsonNode> items = new ArrayList<>();
      for (JsonNode item : node) {
        if (!item.path("name").asText("").startsWith("__")) {
          items.add(comparable(item));
        }
      }
      items.sort(Comparator.comparing(it -> it.path("name").asText(it.toString())));
      ArrayNode sorted = JsonNodeFactory.instance.arrayNode();
      items.forEach(sorted::add);
      return sorted;
    }
    if (!node.isObject()) {
      return node;
    }
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    List<String> names = new ArrayList<>();
    node.fieldNames().forEachRemaining(names::add);
    names.sort(Comparator.naturalOrder());
    for (String name : names) {
      JsonNode value = node.get(name);
      if (name.equals("description")) {
        object.put(name, value.asText("").isEmpty() ? "" : "…");
      } else {
        object.set(name, comparable(value));
      }
    }
    return object;
  }
}
