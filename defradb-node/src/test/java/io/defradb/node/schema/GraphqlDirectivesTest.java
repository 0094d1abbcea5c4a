package io.defradb.node.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The directives of the GraphQL specification work in requests and in types. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class GraphqlDirectivesTest {
  private SchemaClient node;
  private String ann;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    node = new SchemaClient(root);
    node.add("type User {name: String age: Int pets: [Pet]} type Pet {name: String owner: User}")
        .accepted();
    ann = node.create("User", "name: 'Ann', age: 30");
    node.create("Pet", "name: 'Rex', owner: '" + ann + "'");
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private SchemaClient.Result send(String query, String variables) throws Exception {
    return node.send(
        "POST",
        "/graphql",
        "{'query':'%s','variables':%s}".formatted(query.replace("'", "\\'"), variables));
  }

  private static String data(SchemaClient.Result result) {
    return result.accepted().get("data").toString().replace("\"", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {User {name age @include(if: $c)}} | {User:[{age:30,name:Ann}]} | {User:[{name:Ann}]}
          {User {name age @skip(if: $c)}} | {User:[{name:Ann}]} | {User:[{age:30,name:Ann}]}
          {User {age @skip(if: $c) @include(if: $c)}} | {User:[{}]} | {User:[{}]}
          {User {age @skip(if: $c) age}} | {User:[{age:30}]} | {User:[{age:30}]}
          {User {... @include(if: $c) {age}}} | {User:[{age:30}]} | {User:[{}]}
          {User {... on User @include(if: $c) {age}}} | {User:[{age:30}]} | {User:[{}]}
          {User {...F @include(if: $c)}} fragment F on User {age} | {User:[{age:30}]} | {User:[{}]}
          {User {...F @skip(if: $c) ...F}} fragment F on User {age} | {User:[{age:30}]} | {User:[{age:30}]}
          {User {pets {name @include(if: $c)}}} | {User:[{pets:[{name:Rex}]}]} | {User:[{pets:[{}]}]}
          {Pet {owner {age @include(if: $c)}}} | {Pet:[{owner:{age:30}}]} | {Pet:[{owner:{}}]}
          {User {_count(pets: {}) @include(if: $c)}} | {User:[{_count:1}]} | {User:[{}]}
          {User {_version {height @include(if: $c)}}} | {User:[{_version:[{height:1}]}]} | {User:[{_version:[{}]}]}
          {User(groupBy: [age]) {_group {name @include(if: $c)}}} | {User:[{_group:[{name:Ann}]}]} | {User:[{_group:[{}]}]}
          {User @include(if: $c) {age}} | {User:[{age:30}]} | {}
          {__schema {queryType {name @include(if: $c)}}} | {__schema:{queryType:{name:Query}}} | {__schema:{queryType:{}}}
          {__schema @include(if: $c) {__typename} User @skip(if: $c) {age}} | {__schema:{__typename:__Schema}} | {User:[{age:30}]}
          """)
  void givenOneText_whenItsConditionChanges_thenEachResponseFollowsIt(
      String selection, String ifTrue, String ifFalse) throws Exception {
    for (boolean condition : List.of(true, false, true)) {
      String expected = condition ? ifTrue : ifFalse;
      assertThat(data(send("query($c: Boolean!) " + selection, "{'c':" + condition + "}")))
          .isEqualTo(expected);
      assertThat(data(node.graphql(selection.replace("$c", "" + condition)))).isEqualTo(expected);
    }
  }

  @Test
  void givenALookupByDocId_thenDefaultsAndVariablesDecide() throws Exception {
    String query = "query($c: Boolean = true) {User(docID: '" + ann + "') {age @skip(if: $c)}}";

    assertThat(data(send(query, "{}"))).isEqualTo("{User:[{}]}");
    assertThat(data(send(query, "{'c':false}"))).isEqualTo("{User:[{age:30}]}");
    assertThat(data(send(query, "{}"))).isEqualTo("{User:[{}]}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {User {age @skip}} | is required but not provided
          {User {age @skip(if: 1)}} | has invalid value
          {User {age @skip(if: null)}} | has invalid value
          {User {age @skip(if: true) @skip(if: false)}} | only once
          query @skip(if: true) {User {age}} | may not be used on QUERY
          {User {nope @skip(if: true)}} | Cannot query field
          query($c: Boolean) {User {age @skip(if: $c)}} | used in position expecting type
          query($c: Boolean!) {User {age @skip(if: $c)}} | was not provided
          subscription {User @skip(if: true) {age}} | selects a collection
          mutation {delete_User(filter: {_alias: {n: {_ne: 1}}}) {n: _count(pets: {}) @skip(if: true)}} | not found
          """)
  void givenAnInvalidUse_thenTheErrorNamesIt(String query, String error) throws Exception {
    assertThat(node.graphql(query).rejected()).contains(error);
  }

  @Test
  void givenSkippedMutations_thenOnlyTheOthersRun() throws Exception {
    node.add("type Log {n: Int}").accepted();

    assertThat(
            data(
                node.graphql(
                    "mutation {a: create_Log(input: {n: 1}) @skip(if: true) {n} b: create_Log(input: {n: 2}) {n @skip(if: true)}}")))
        .isEqualTo("{b:[{}]}");
    assertThat(data(node.graphql("mutation {delete_Log @include(if: false) {n}}"))).isEqualTo("{}");
    node.graphql("query @explain(type: analyze) {Log @skip(if: true) {n}}").accepted();
    node.graphql("query @explain {Log @skip(if: true) {n}}").accepted();
    node.graphql("query @explain(type: execute) {Log {n @skip(if: true)}}").accepted();
    assertThat(node.text("{Log {n}}")).isEqualTo("[{'n':2}]");
  }

  @Test
  void givenDeprecatedFields_thenIntrospectionShowsThemAndTheVersionStays() throws Exception {
    node.add("type Book {title: String isbn: String}").accepted();
    String plain = node.versionId("Book");
    node.drop("Book").accepted();
    node.add("type Book {title: String isbn: String @deprecated}").accepted();
    assertThat(deprecated("Book")).containsExactly("isbn: No longer supported");
    node.create("Book", "title: 'Emma', isbn: '1'");

    node.add(
            "extend type Book {title: String @deprecated(reason: 'Use name.') isbn: String @deprecated(reason: null)}")
        .accepted();
    assertThat(node.versionId("Book")).isEqualTo(plain);
    node.add("extend type Book {year: Int @index @deprecated(reason: 'Soon.')}").accepted();
    node.add("extend type Pet {owner: User @deprecated(reason: 'Free.')}").accepted();
    node.restart();

    assertThat(deprecated("Book")).containsExactly("title: Use name.", "year: Soon.");
    assertThat(deprecated("Pet")).containsExactly("owner: Free.", "owner_id: Free.");
    assertThat(node.text("{__type(name: 'Book') {fields {name}}}"))
        .contains("isbn")
        .doesNotContain("title");
    assertThat(node.text("{Book {title isbn}}")).isEqualTo("[{'isbn':'1','title':'Emma'}]");
    assertThat(node.send("GET", "/collections?name=Book", "").body())
        .contains("\"Deprecated\":\"Use name.\"");
    node.send(
            "PATCH",
            "/collections",
            "'[{\\'op\\':\\'replace\\',\\'path\\':\\'/"
                + plain
                + "/IsActive\\',\\'value\\':false}]'")
        .accepted();
    assertThat(node.add("extend type Book {title: Int @deprecated}").rejected())
        .contains("the type that it has");
    node.add("extend type Book {title: String @deprecated @index}").rejected();
  }

  private List<String> deprecated(String type) throws Exception {
    return node
        .rows(
            "{__type(name: '"
                + type
                + "') {fields(includeDeprecated: true) {name isDeprecated deprecationReason}}}")
        .findParents("isDeprecated")
        .stream()
        .filter(field -> field.get("isDeprecated").asBoolean())
        .map(field -> field.get("name").asText() + ": " + field.get("deprecationReason").asText())
        .toList();
  }
}
