package io.defradb.node.schema;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.graphql.schema.ReservedNames;
import io.defradb.graphql.sdl.SdlReader;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.draft.NewCollections;
import io.defradb.schema.rule.PolicyCheck;
import io.defradb.schema.rule.SchemaValidator;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Names used by the node itself are rejected in every interface. */
@Tag("slow")
class ReservedNamesTest {
  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    sendRequest(
        node, "POST", "/api/v0/schema", "type User {name: String} type OrderField {n: Int}");
    graphql(node, "mutation {create_User(input: {name: \\\"a\\\"}) {name}}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "_docID", "_deleted", "_version", "_group", "_similarity", "_count", "_sum", "_avg", "_min",
        "_max", "_and", "_or", "_not", "_alias", "_head", "_C", "__typename", "__op"
      })
  void givenAFieldNamedAsOneOfTheNode_whenAdded_thenItIsRefused(String name) throws Exception {
    String patch =
        "[{\\\"op\\\":\\\"add\\\",\\\"path\\\":\\\"/User/Fields/-\\\",\\\"value\\\":"
            + "{\\\"Name\\\":\\\"%s\\\",\\\"Kind\\\":\\\"Int\\\"}}]".formatted(name);
    for (HttpResponse<String> answer :
        List.of(
            sendRequest(node, "POST", "/api/v0/schema", "type T {" + name + ": Int}"),
            sendRequest(node, "POST", "/api/v0/schema", "extend type User {" + name + ": Int}"),
            sendRequest(
                node,
                "PATCH",
                "/api/v0/schema",
                "{\"Patch\":\"" + patch + "\",\"SetAsDefaultVersion\":true}"))) {
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
      assertThat(answer.body()).containsPattern("Name: " + name + "\\b");
    }
    assertThat(graphql(node, "{User {name _version {height} _count(_version: {})}}"))
        .isEqualTo(
            "{\"data\":{\"User\":[{\"_count\":1,\"_version\":[{\"height\":1}],\"name\":\"a\"}]}}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"_docID", "_version", "_group", "_similarity", "_and", "__typename"})
  void givenAViewWithAFieldNamedAsOneOfTheNode_whenAdded_thenItIsRefused(String name)
      throws Exception {
    String view = "{\"Query\":\"User {name}\",\"SDL\":\"type V {" + name + ": Int}\"}";
    HttpResponse<String> answer = sendRequest(node, "POST", "/api/v0/view", view);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
    assertThat(answer.body()).containsPattern("Name: " + name + "\\b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "commits         | a collection cannot have this name, since the node has a query of this"
            + " name",
        "latestCommits   | a collection cannot have this name, since the node has a query of this"
            + " name",
        "_commits        | a collection cannot have this name, since the node has a query of this"
            + " name",
        "_latestCommits  | a collection cannot have this name, since the node has a query of this"
            + " name",
        "_count          | a collection cannot have this name, since the node has a query of this"
            + " name",
        "_               | a collection cannot have this name, since the node has a query of this"
            + " name",
        "__X    | a collection cannot have this name, since GraphQL reserves names with two"
            + " underscores",
        "Query           | schema type already exists",
        "Mutation        | schema type already exists",
        "Int             | schema type already exists",
        "Commit          | schema type already exists",
        "IntOperatorBlock | schema type already exists",
        "UserFilterArg   | the node generates the type UserFilterArg for another one",
        "UserField       | the node generates the type UserField for another one",
        "Order           | the node generates the type OrderField for another one",
      })
  void givenACollectionNamedAsSomethingOfTheNode_whenAdded_thenItIsRefused(
      String name, String reason) throws Exception {
    for (HttpResponse<String> answer :
        List.of(
            sendRequest(node, "POST", "/api/v0/schema", "type " + name + " {x: Int}"),
            sendRequest(
                node,
                "POST",
                "/api/v0/view",
                "{\"Query\":\"User {name}\",\"SDL\":\"type " + name + " {x: Int}\"}"))) {
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
      assertThat(answer.body()).contains(reason).contains("Name: ");
    }
    assertThat(graphql(node, "{commits(fieldName: \\\"_C\\\") {height}}"))
        .isEqualTo("{\"data\":{\"commits\":[{\"height\":1}]}}");
  }

  /** The content of a store that was written while the name was allowed. */
  @Test
  void givenATypeWithReservedNames_whenItIsChanged_thenItKeepsThem() {
    List<CollectionVersion> stored = made("type commits {_version: Int}");
    assertThatCode(() -> ReservedNames.check(made("type commits {_version: Int x: Int}"), stored))
        .doesNotThrowAnyException();
    assertThatThrownBy(
            () -> ReservedNames.check(made("type commits {_version: Int _group: Int}"), stored))
        .hasMessageContaining("Name: _group, Collection: commits");
  }

  @Test
  void givenARemovedCollection_whenItsNameIsTakenMeanwhile_thenItCannotBeAddedAgain()
      throws Exception {
    String sdl = "type PetFilterArg {a: Int}";
    assertThat(sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
    String path = "/api/v0/collections?name=PetFilterArg";
    assertThat(sendRequest(node, "DELETE", path, "").statusCode()).isEqualTo(200);
    sendRequest(node, "POST", "/api/v0/schema", "type Pet {name: String}");

    HttpResponse<String> answer = sendRequest(node, "POST", "/api/v0/schema", sdl);

    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
    assertThat(answer.body()).contains("the node generates the type PetFilterArg for another one");
  }

  /**
   * {@code defradb migrate} describes collections this way, and stores of version 0.1.0 contain
   * such names.
   */
  @Test
  void givenNamesOfGraphqlThatAnotherNodeHas_whenTakenOver_thenTheyCanBeUsedAndClientsReadTheRest()
      throws Exception {
    sendRequest(node, "POST", "/api/v0/schema", "type XX_Note {xx_op: String}");
    String described = sendRequest(node, "GET", "/api/v0/collections?name=XX_Note", "").body();
    try (DefraNode other = DefraNode.start(TestNodes.inMemory(root.resolve("other")))) {
      sendRequest(other, "POST", "/api/v0/schema", "type User {name: String}");
      String reserved = described.replace("XX_", "__").replace("xx_", "__");
      HttpResponse<String> answer = sendRequest(other, "POST", "/api/v0/schema/versions", reserved);
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
      graphql(other, "mutation {create___Note(input: {__op: \\\"c\\\"}) {__op}}");
      assertThat(graphql(other, "{__Note(filter: {__op: {_eq: \\\"c\\\"}}) {__op}}"))
          .isEqualTo("{\"data\":{\"__Note\":[{\"__op\":\"c\"}]}}");
      assertThat(graphql(other, "{__schema {types {name fields {name}}}}"))
          .contains("\"User\"")
          .doesNotContain("__Note", "__op");
    }
  }

  private static List<CollectionVersion> made(String sdl) {
    return new NewCollections(new SchemaValidator(PolicyCheck.NONE))
        .make(new SdlReader().read(sdl), List.of());
  }

  /** Records of other databases contain them, and they hide nothing. */
  @Test
  void givenOtherNamesWithAnUnderscore_whenAdded_thenTheyAreTaken() throws Exception {
    HttpResponse<String> answer =
        sendRequest(
            node, "POST", "/api/v0/schema", "type create_X {_id: String _key: Int _rev: Int}");
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    assertThat(graphql(node, "mutation {create_create_X(input: {_id: \\\"a\\\"}) {_id _key}}"))
        .isEqualTo("{\"data\":{\"create_create_X\":[{\"_id\":\"a\",\"_key\":null}]}}");
  }
}
