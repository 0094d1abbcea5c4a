package io.defradb.node.schema;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.graphqlIn;
import static io.defradb.node.testing.TestNodes.postIn;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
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

/** Removed collections, and the data that remain of them. */
@Tag("slow")
class RemovedCollectionsTest {
  private static final String BOOK = "type Book {title: String @index year: Int}";

  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.onDisk(root));
    sendRequest(node, "POST", "/api/v0/schema", BOOK);
    sendRequest(node, "POST", "/api/v0/schema", "type Film {title: String}");
    graphql(node, "mutation {create_Film(input: {title: \\\"f\\\"}) {title}}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private HttpResponse<String> remove(String query) throws Exception {
    return sendRequest(node, "DELETE", "/api/v0/collections?" + query, "");
  }

  private String createBook() throws Exception {
    return graphql(node, "mutation {create_Book(input: {title: \\\"a\\\", year: 1}) {title year}}");
  }

  @Test
  void givenACollectionWithDocuments_whenRemoved_thenItNeedsForceAndIsGone() throws Exception {
    createBook();
    assertThat(remove("name=Book").body()).contains("has documents").contains("Name: Book");
    graphql(node, "mutation {delete_Book {title}}");
    assertThat(remove("name=Book").statusCode()).isEqualTo(400);

    HttpResponse<String> forced = remove("name=Book&force=true");

    assertThat(forced.statusCode()).as(forced.body()).isEqualTo(200);
    for (int i = 0; i < 2; i++) {
      assertThat(graphql(node, "{Book {title}}")).contains("Cannot query field");
      assertThat(graphql(node, "{Film {title}}")).contains("\"title\":\"f\"");
      assertThat(sendRequest(node, "GET", "/api/v0/collections?get_inactive=true", "").body())
          .contains("Film")
          .doesNotContain("Book");
      assertThat(sendRequest(node, "GET", "/api/v0/schema", "").body()).doesNotContain("Book");
      node.close();
      node = DefraNode.start(TestNodes.onDisk(root));
    }
    assertThat(remove("name=Book").body()).contains("collection not found");
  }

  @Test
  void givenARemovedCollection_whenAddedAgain_thenItIsEmptyAndTakesTheSameDocuments()
      throws Exception {
    createBook();
    remove("name=Book&force=true");

    assertThat(sendRequest(node, "POST", "/api/v0/schema", BOOK).statusCode()).isEqualTo(200);

    assertThat(graphql(node, "{Book {title} _count(Book: {})}"))
        .isEqualTo("{\"data\":{\"Book\":[],\"_count\":0}}");
    String expected = "{\"data\":{\"create_Book\":[{\"title\":\"a\",\"year\":1}]}}";
    assertThat(createBook()).isEqualTo(expected);
    node.close();
    node = DefraNode.start(TestNodes.onDisk(root));
    String byIndex = "Book(filter: {title: {_eq: \\\"a\\\"}}) {year _version {height}}";
    assertThat(graphql(node, "{" + byIndex + "}"))
        .isEqualTo("{\"data\":{\"Book\":[{\"_version\":[{\"height\":1}],\"year\":1}]}}");
    // A later type gets a new number, whatever was removed before.
    sendRequest(node, "POST", "/api/v0/schema", "type Song {title: String}");
    assertThat(graphql(node, "{Song {title} Film {title}}"))
        .isEqualTo("{\"data\":{\"Film\":[{\"title\":\"f\"}],\"Song\":[]}}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "type User {name: String age: Int @index(unique: true)}",
        "type User {name: String age: Int} extend type User"
            + " @index(unique: true, includes: [{field: \"age\"}])"
      })
  void givenARemovedCollectionWithLaterVersions_whenCreatedAgain_thenNothingThatWasSetComesBack(
      String anew) throws Exception {
    String more = "extend type User {x: Int}";
    sendRequest(
        node, "POST", "/api/v0/schema", "type User @branchable {name: String @index age: Int}");
    sendRequest(node, "POST", "/api/v0/schema", more);
    remove("name=User");
    for (String sdl : anew.split("(?=extend)")) {
      HttpResponse<String> added = sendRequest(node, "POST", "/api/v0/schema", sdl);
      assertThat(added.statusCode()).as(added.body()).isEqualTo(200);
    }
    String create = "mutation {create_User(input: {name: \\\"%s\\\", age: 1}) {age}}";
    graphql(node, create.formatted("a"));

    assertThat(sendRequest(node, "POST", "/api/v0/schema", more).statusCode()).isEqualTo(200);

    for (String condition : List.of("name: {_eq: \\\"a\\\"}", "age: {_eq: 1}")) {
      assertThat(graphql(node, "{User(filter: {" + condition + "}) {name age x}}"))
          .isEqualTo("{\"data\":{\"User\":[{\"age\":1,\"name\":\"a\",\"x\":null}]}}");
    }
    assertThat(graphql(node, create.formatted("b"))).contains("violates unique index");
    assertThat(sendRequest(node, "GET", "/api/v0/collections?name=User", "").body())
        .contains("\"IsBranchable\":false")
        .doesNotContain("User_name_ASC");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "type User {name: String age: Int}"})
  void givenARemovedCollection_whenAnotherNodeDescribesIt_thenItIsAsThere(String anew)
      throws Exception {
    sendRequest(
        node, "POST", "/api/v0/schema", "type User @branchable {name: String @index age: Int}");
    sendRequest(node, "POST", "/api/v0/schema", "extend type User {x: Int}");
    String versions = "/api/v0/collections?get_inactive=true";
    String described = sendRequest(node, "GET", versions, "").body();
    remove("name=User");
    if (!anew.isEmpty()) {
      sendRequest(node, "POST", "/api/v0/schema", anew);
      graphql(node, "mutation {create_User(input: {name: \\\"a\\\"}) {name}}");
    }

    HttpResponse<String> taken = sendRequest(node, "POST", "/api/v0/schema/versions", described);

    assertThat(taken.statusCode()).as(taken.body()).isEqualTo(200);
    assertThat(graphql(node, "{User(filter: {name: {_eq: \\\"a\\\"}}) {name x}}"))
        .isEqualTo(
            anew.isEmpty()
                ? "{\"data\":{\"User\":[]}}"
                : "{\"data\":{\"User\":[{\"name\":\"a\",\"x\":null}]}}");
    assertThat(sendRequest(node, "GET", "/api/v0/collections?name=User", "").body())
        .contains("\"IsBranchable\":true", "User_name_ASC", "SourceCollectionID");
  }

  @Test
  void givenARemovedCollection_whenTheFeedIsRead_thenItHasItAsBefore() throws Exception {
    createBook();
    remove("name=Book&force=true");

    String feed =
        sendRequest(node, "GET", "/api/v0/changes?kinds=document,schema&include=after", "").body();

    assertThat(feed).contains("\"after\":{\"title\":\"a\",\"year\":1}");
    assertThat(feed.substring(feed.lastIndexOf("\"kind\":\"schema\"")))
        .contains("\"kind\":\"schema\",\"op\":\"delete\"")
        .contains("\"collection\":\"Book\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "A    | another field references it, name both. Field: B.a",
        "B    | another field references it, name both. Field: A.bs",
        "Film | a view reads it, name both. View: Seen",
        "A,No | collection not found. Name: No",
      })
  void givenACollectionThatOthersNeed_whenRemoved_thenItIsRefused(String names, String reason)
      throws Exception {
    sendRequest(node, "POST", "/api/v0/schema", "type A {bs: [B]} type B {a: A}");
    String view =
        "{\"Query\":\"Film {title}\",\"SDL\":\"type Seen @materialized(if: false) {title:"
            + " String}\"}";
    sendRequest(node, "POST", "/api/v0/view", view);

    HttpResponse<String> answer = remove("name=" + names + "&force=true");

    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains(reason);
    assertThat(remove("name=A,B").statusCode()).isEqualTo(200);
    assertThat(remove("name=Seen,Film&force=true").statusCode()).isEqualTo(200);
    assertThat(graphql(node, "{Seen {title}}")).contains("Cannot query field");
  }

  @Test
  void givenATransaction_whenACollectionIsReplacedInIt_thenAllOfItIsSeenAtOnce() throws Exception {
    createBook();
    String id = sendRequest(node, "POST", "/api/v0/tx", "").body().replaceAll("\\D", "");
    String address = "http://127.0.0.1:" + node.httpAddress().getPort() + "/api/v0/collections";
    HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create(address + "?name=Book&force=true"))
                .header("x-defradb-tx", id)
                .DELETE()
                .build(),
            HttpResponse.BodyHandlers.ofString());
    postIn(node, id, "/api/v0/schema", BOOK);
    graphqlIn(node, id, "mutation {create_Book(input: {title: \\\"b\\\"}) {title}}");
    assertThat(graphqlIn(node, id, "{Book {title}}")).contains("\"b\"").doesNotContain("\"a\"");
    assertThat(graphql(node, "{Book {title}}")).contains("\"a\"").doesNotContain("\"b\"");

    sendRequest(node, "POST", "/api/v0/tx/" + id, "");

    assertThat(graphql(node, "{Book {title}}"))
        .isEqualTo("{\"data\":{\"Book\":[{\"title\":\"b\"}]}}");
  }
}
