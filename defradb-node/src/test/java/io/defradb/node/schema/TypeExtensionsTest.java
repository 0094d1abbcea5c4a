package io.defradb.node.schema;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Definitions in SDL are applied, or rejected with an alternative. */
@Tag("slow")
class TypeExtensionsTest {
  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    add("type Farm {name: String}");
    graphql(node, "mutation {create_Farm(input: {name: \\\"a\\\"}) {name}}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private HttpResponse<String> add(String sdl) throws Exception {
    return sendRequest(node, "POST", "/api/v0/schema", sdl);
  }

  @Test
  void givenATypeWithDocuments_whenExtended_thenItHasTheNewFieldsAndIndexes() throws Exception {
    HttpResponse<String> answer =
        add(
            "extend type Farm {since: Int @index visits: Int @crdt(type: pcounter) tags: [String!]"
                + " owner: Person} type Person {name: String} extend type Farm @index(includes:"
                + " [{field: \"name\"}, {field: \"since\"}])");

    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    assertThat(answer.body()).contains("\"Name\":\"Person\"").contains("\"Name\":\"since\"");
    String update = "update_Farm(input: {since: 1990, visits: 2, tags: [\\\"x\\\"]})";
    graphql(node, "mutation {" + update + " {name}}");
    assertThat(graphql(node, "mutation {" + update + " {name since visits tags owner {name}}}"))
        .isEqualTo(
            "{\"data\":{\"update_Farm\":[{\"name\":\"a\",\"owner\":null,\"since\":1990,"
                + "\"tags\":[\"x\"],\"visits\":4}]}}");
    assertThat(
            graphql(
                node, "query @explain(type: execute) {Farm(filter: {since: {_eq: 1990}}) {name}}"))
        .contains("\"indexFetches\":1");
    assertThat(sendRequest(node, "GET", "/api/v0/collections/Farm/indexes", "").body())
        .contains("Farm_since_ASC")
        .contains("Farm_name_ASC");
  }

  @Test
  void givenATypeOfTheSameText_whenExtended_thenItIsOneType() throws Exception {
    add("extend type A {y: Int @default(int: 5)} type A {x: Int}");
    assertThat(graphql(node, "mutation {create_A(input: {x: 1}) {x y}}"))
        .isEqualTo("{\"data\":{\"create_A\":[{\"x\":1,\"y\":5}]}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "extend type Barn {x: Int} | the type to extend does not exist. Name: Barn",
        "extend type Farm {name: Int} | duplicate field. Name: name",
        "extend type Farm {x: [Float32!] @embedding(fields: [\"name\"])}"
            + "| @embedding cannot be added to an existing type. Place: Farm.x",
        "extend type Farm @branchable {x: Int}"
            + "| @branchable cannot be added to an existing type. Place: Farm",
        "extend type Farm {farms: [Farm]}| Place: Farm.farms, Remedy: the active version of Farm needs a field of the type Farm",
        "extend interface Farm {x: Int} | Only a type can be extended, found Name \"interface\"",
        "enum Crop {WHEAT} | enum is not supported: give its fields the type String. Name: Crop",
        "union Any = Farm | union is not supported: relate to each of its types by a field of its"
            + " own. Name: Any",
        "input In {x: Int} | input is not supported: the node generates the inputs of each type."
            + " Name: In",
        "scalar Money | scalar is not supported: give its fields the type String, JSON or Blob."
            + " Name: Money",
        "directive @auth on OBJECT"
            + "| directive is not supported: use the directives that the node has. Name: auth",
        "schema {query: Q} | The node generates Query, Mutation and Subscription: leave out"
            + " schema",
      })
  void givenADefinitionThatCannotBe_whenAdded_thenItIsRefusedAndNothingIsAdded(
      String sdl, String message) throws Exception {
    HttpResponse<String> answer = add("type New {x: Int} " + sdl);
    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body().replace("\\\"", "\"")).contains(message);
    assertThat(graphql(node, "{New {x}}")).contains("Cannot query field");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "scalar DateTime",
        "scalar JSON @specifiedBy(url: \"https://www.json.org\")",
        "directive @index(unique: Boolean, name: String) repeatable on OBJECT | FIELD_DEFINITION",
        "enum Ordering {ASC DESC}",
      })
  void givenADeclarationOfWhatTheNodeHas_whenAdded_thenItIsTaken(String sdl) throws Exception {
    assertThat(add(sdl + " type New {x: DateTime}").statusCode()).isEqualTo(200);
  }
}
