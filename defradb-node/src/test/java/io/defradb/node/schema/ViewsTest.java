package io.defradb.node.schema;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.lens.LensModules;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Views through the interfaces for users. */
@Tag("slow")
class ViewsTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.onDisk(root));
    String sdl =
        "type Author {name: String books: [Book]}"
            + " type Book {title: String pages: Int scores: [Float64!] author: Author}";
    assertThat(sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
    String ann = author("Ann");
    book(ann, "A1", "9007199254740993");
    book(ann, "A2", "20");
    book(author("Bob"), "B1", "30");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String author(String name) throws Exception {
    String answer = data("mutation{create_Author(input:{name:'" + name + "'}){_docID}}");
    return answer.substring(answer.indexOf("bae-"), answer.indexOf("bae-") + 40);
  }

  private void book(String author, String title, String pages) throws Exception {
    String input = "title:'" + title + "', pages:" + pages + ", scores:[1.5, 2], author:'" + author;
    data("mutation{create_Book(input:{" + input + "'}){title}}");
  }

  /** Returns the data of a successful request; {@code '} stands for a quote. */
  private String data(String request) throws Exception {
    String answer = graphql(node, request.replace("'", "\\\""));
    assertThat(answer).startsWith("{\"data\":{").endsWith("}}").doesNotContain("\"errors\"");
    return answer.substring(8, answer.length() - 1).replace("\"", "'");
  }

  private HttpResponse<String> tryAdd(String query, String sdl) throws Exception {
    ObjectNode body = JSON.createObjectNode().put("Query", query.replace('\'', '"'));
    body.put("SDL", sdl).putNull("Transform");
    return sendRequest(node, "POST", "/api/v0/view", body.toString());
  }

  private void add(String query, String sdl) throws Exception {
    assertThat(tryAdd(query, sdl).statusCode()).isEqualTo(200);
  }

  private void refresh(String name) throws Exception {
    assertThat(sendRequest(node, "POST", "/api/v0/view/refresh?name=" + name, "").statusCode())
        .isEqualTo(200);
  }

  @Test
  void givenAViewWithoutADirective_whenDocumentsChange_thenItIsCurrentAlsoAfterARefresh()
      throws Exception {
    add("Book {title}", "type Title {title: String}");
    assertThat(data("{_count(Title:{})}")).isEqualTo("{'_count':3}");

    refresh("Title");
    data("mutation{delete_Book{title}}");

    assertThat(data("{Title{title}}")).isEqualTo("{'Title':[]}");
  }

  @Test
  void givenAMaterializedView_whenQueried_thenItIsComputedUntilARefreshStoresItsRows()
      throws Exception {
    add("Book {title}", "type Title @materialized {title: String}");
    assertThat(data("{_count(Title:{})}")).isEqualTo("{'_count':3}");

    data("mutation{delete_Book{title}}");
    refresh("Title");
    data("mutation{create_Book(input:{title:'C'}){title}}");

    assertThat(data("{Title{title}}")).isEqualTo("{'Title':[]}");
  }

  @Test
  void givenAView_whenQueriedLikeACollection_thenFiltersOrdersGroupsAndAggregatesHold()
      throws Exception {
    add(
        "Book(order: {title: DESC}) {label: title pages scores}",
        "type Page @materialized(if: false) {label: String pages: Int scores: [Float64!]}");
    assertThat(data("{Page{label}}"))
        .isEqualTo("{'Page':[{'label':'B1'},{'label':'A2'},{'label':'A1'}]}");
    assertThat(data("{Page(filter:{pages:{_gt:25}}, order:{label: ASC}, limit: 1){label pages}}"))
        .isEqualTo("{'Page':[{'label':'A1','pages':9007199254740993}]}");
    assertThat(data("{Page(groupBy:[scores]){scores _count(_group:{}) _sum(scores:{})}}"))
        .isEqualTo("{'Page':[{'_count':3,'_sum':3.5,'scores':[1.5,2]}]}");
    assertThat(data("{_count(Page:{}) _max(Page:{field: pages, filter:{label:{_eq:'B1'}}})}"))
        .isEqualTo("{'_count':3,'_max':30}");
  }

  @Test
  void givenAViewWhoseLensModuleIsGone_whenQueried_thenItIsRefusedAndTheNodeStops()
      throws Exception {
    String module = LensModules.write(root, "lens", LensModules.merging());
    ObjectNode body = JSON.createObjectNode().put("Query", "Book {title}");
    body.put("SDL", "type Title @materialized(if: false) {title: String}");
    body.putObject("Transform").putArray("Lenses").addObject().put("Path", module);
    assertThat(sendRequest(node, "POST", "/api/v0/view", body.toString()).statusCode())
        .isEqualTo(200);
    node.close();
    Files.delete(Path.of(URI.create(module)));
    node = DefraNode.start(TestNodes.onDisk(root));

    assertThat(graphql(node, "{Title{title}}")).contains("no such file");

    assertThatCode(node::close).doesNotThrowAnyException();
  }

  @Test
  void givenRows_whenQueriedOrChangedByDocId_thenThereAreNone() throws Exception {
    add("Book {title}", "type Live @materialized(if: false) {title: String}");
    add("Book {title}", "type Kept @materialized {title: String}");
    refresh("Kept");
    for (String view : List.of("Live", "Kept")) {
      assertThat(data("{" + view + "(docID:'bae-x'){title}}")).isEqualTo("{'" + view + "':[]}");
      String path = "/api/v0/collections/" + view;
      String rejected =
          "{\"error\":\"a view cannot be written: write to the collection that it reads. View: "
              + view
              + "\"}";
      assertThat(
              sendRequest(node, "PATCH", path, "{\"filter\":{},\"updater\":\"{}\"}").body().strip())
          .isEqualTo(rejected);
      assertThat(sendRequest(node, "DELETE", path, "{\"filter\":{}}").body().strip())
          .isEqualTo(rejected);
      assertThat(sendRequest(node, "POST", path, "{\"title\":\"x\"}").body())
          .contains("a view cannot be written");
    }
  }

  @Test
  void givenFewerFieldsThanItsSource_whenQueried_thenEachKeepsItsOwnValue() throws Exception {
    add("Book {pages title}", "type Title @materialized(if: false) {title: String}");
    assertThat(data("{Title(order:{title: ASC}, limit: 1){title}}"))
        .isEqualTo("{'Title':[{'title':'A1'}]}");
  }

  @Test
  void givenRowsInsideRows_whenQueried_thenTheyAreSelectedFilteredAndCounted() throws Exception {
    add(
        "Author(order: {name: ASC}) {name books(order: {title: ASC}) {title pages}}",
        "type Shelf @materialized(if: false) {name: String books: [Spine]}"
            + " interface Spine {title: String pages: Int}");
    assertThat(data("{Shelf{name books(filter:{pages:{_gt:20}}){title}}}"))
        .isEqualTo(
            "{'Shelf':[{'books':[{'title':'A1'}],'name':'Ann'},"
                + "{'books':[{'title':'B1'}],'name':'Bob'}]}");
    assertThat(data("{Shelf(filter:{books:{title:{_eq:'A2'}}}){name _count(books:{})}}"))
        .isEqualTo("{'Shelf':[{'_count':2,'name':'Ann'}]}");
  }

  @Test
  void givenASingleRelation_whenOrderedThroughIt_thenTheRowsInsideDecide() throws Exception {
    add(
        "Book {title author {name}}",
        "type Work @materialized(if: false) {title: String author: Writer}"
            + " interface Writer {name: String}");
    assertThat(data("{Work(order:[{author:{name: DESC}}, {title: DESC}]){title author{name}}}"))
        .isEqualTo(
            "{'Work':[{'author':{'name':'Bob'},'title':'B1'},"
                + "{'author':{'name':'Ann'},'title':'A2'},"
                + "{'author':{'name':'Ann'},'title':'A1'}]}");
  }

  @Test
  void givenAMaterializedView_whenSourcesChange_thenOnlyARefreshShowsItAlsoAfterARestart()
      throws Exception {
    add(
        "Book(order: {title: ASC}) {title pages}",
        "type Kept @materialized {title: String pages: Int}");
    refresh("Kept");
    data("mutation{delete_Book(filter:{title:{_eq:'A1'}}){title}}");
    assertThat(data("{Kept{title}}"))
        .isEqualTo("{'Kept':[{'title':'A1'},{'title':'A2'},{'title':'B1'}]}");
    node.close();
    node = DefraNode.start(TestNodes.onDisk(root));
    assertThat(data("{Kept(filter:{pages:{_gt:30}}){pages}}"))
        .isEqualTo("{'Kept':[{'pages':9007199254740993}]}");
    refresh("Kept");
    assertThat(data("{Kept{title}}")).isEqualTo("{'Kept':[{'title':'A2'},{'title':'B1'}]}");
  }

  @Test
  void givenMoreRowsThanAPage_whenRefreshed_thenAllOfThemAreKeptInOrder() throws Exception {
    var inputs = new StringBuilder();
    for (int i = 0; i < 600; i++) {
      inputs.append("{title:'T', pages:").append(1000 + i).append("},");
    }
    data("mutation{create_Book(input:[" + inputs + "]){pages}}");
    add(
        "Book(filter: {title: {_eq: 'T'}}, order: {pages: DESC}) {pages}",
        "type Many @materialized {pages: Int}");
    refresh("Many");
    assertThat(data("{_count(Many:{}) _sum(Many:{field: pages})}"))
        .isEqualTo("{'_count':600,'_sum':779700}");
    assertThat(data("{Many(offset: 598){pages}}"))
        .isEqualTo("{'Many':[{'pages':1001},{'pages':1000}]}");
  }

  @Test
  void givenAViewOfAView_whenTheArgumentsOfBothAreStored_thenBothHold() throws Exception {
    add(
        "Book(filter: {_or: [{title: {_ilike: 'a%'}}, {pages: {_in: [30]}}]}, limit: 3)"
            + " {title pages large: _count(scores: {filter: {_gt: 1.6}})"
            + " top: _max(scores: {order: DESC, limit: 1})}",
        "type First @materialized(if: false) {title: String pages: Int large: Int top: Float}");
    add(
        "First(filter: {title: {_ne: 'A1'}}, order: [{title: DESC}])" + " {title large top}",
        "type Second @materialized(if: false) {title: String large: Int top: Float}");
    assertThat(data("{Second{title large top}}"))
        .isEqualTo(
            "{'Second':[{'large':1,'title':'B1','top':2},{'large':1,'title':'A2','top':2}]}");
    assertThat(data("query @explain(type: execute) {Second{title}}"))
        .contains("'filterMatches':2,'iterations':3,'selectTopNode':{'orderNode':{'iterations':3,")
        .doesNotContain("viewNode")
        .contains("'scanNode'");
    assertThat(data("query @explain {Second(filter: {large: {_gt: 1}}){title}}"))
        .contains("'selectNode':{'docID':null,'filter':{'large':{'_gt':1}},'selectTopNode':{");
    assertThat(data("query @explain(type: debug) {Second{title}}")).contains("'viewNode':{");
  }

  @Test
  void givenAView_whenPatchedToGoThroughItself_thenItIsRefused() throws Exception {
    HttpResponse<String> added =
        tryAdd("Book {title}", "type Loop @materialized(if: false) {title: String}");
    String id = JSON.readTree(added.body()).findValue("VersionID").asText();
    String patch =
        "[{\"op\":\"replace\",\"path\":\"/" + id + "/Sources/0/Query/Name\",\"value\":\"Loop\"}]";
    String body = JSON.writeValueAsString(patch);
    assertThat(sendRequest(node, "PATCH", "/api/v0/collections", body).body())
        .contains("a view cannot read itself");
    assertThat(data("{_count(Loop:{})}")).isEqualTo("{'_count':3}");
  }

  @Test
  void givenNoSelectionOfACollection_whenAddedAsAView_thenItIsRefused() throws Exception {
    assertThat(tryAdd("Zed {title}", "type V {title: String}").body())
        .startsWith("{\"error\":\"Cannot query field \\\"Zed\\\" on type \\\"Query\\\".\"}");
    assertThat(tryAdd("commits {cid}", "type V {cid: String}").body())
        .contains("the query provided is not valid as a View");
    assertThat(tryAdd("Zed {title}", "type V {").body()).contains("Syntax Error GraphQL");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "Book {title} | type V {name: String} | Place: V.name, Selected: [title]",
        "Book {label: title} | type V {title: String} | Place: V.title, Selected: [label]",
        "Book {title} | type V {title: Int} | Place: V.title, Declared: Int, Returned: String",
        "Book {pages} | type V {pages: String} | Declared: String, Returned: Int",
        "Book {pages} | type V {pages: [Int]} | Declared: [Int], Returned: Int",
        "Book {scores} | type V {scores: [Int!]} | Declared: [Int!], Returned: [Float64!]",
        "Book {n: _sum(scores: {})} | type V {n: Int} | Declared: Int, Returned: Float64",
        "Author {n: _avg(books: {field: pages})} | type V {n: Int} | Declared: Int, Returned: Float64",
        "Book {author {name}} | type V {author: String} | Declared: String, Returned: an object",
        "Author {books {title}} | type V {books: I} interface I {title: String} | Declared: I, Returned: a list of objects",
        "Author {books {title}} | type V {books: [I]} interface I {pages: Int} | Place: V.books.pages",
        "Author {books {title}} | type V {books: [Book]} | Remedy: declare the objects inside a view with an interface",
        "Book(groupBy: [pages]) {title} | type V {title: String} | cannot select a non-group-by field",
        "Book {title} Author {name} | type V {title: String} | a view reads one collection",
        "Book {title} | type V {title: String @index} | a view cannot have an index",
        "Book {pages} | type V {pages: Int @default(int: 1)} | @default has no effect in a view",
        "Book {pages} | type V @materialized(if: false) @policy(id: \"a\", resource: \"b\") {pages: Int} | @policy has no effect in a view",
      })
  void givenAViewThatDoesNotFitItsQuery_whenAdded_thenItIsRefused(
      String query, String sdl, String message) throws Exception {
    assertThat(tryAdd(query, sdl).body()).contains(message);
    assertThat(graphql(node, "{V{__typename}}")).contains("Cannot query field");
  }

  @Test
  void givenKindsThatHoldEveryValue_whenAViewDeclaresThem_thenItIsAccepted() throws Exception {
    add(
        "Author(filter: {name: {_eq: 'Bob'}}) {id: _docID sum: _sum(books: {field: pages}) n: _count(books: {}) books {title}}",
        "type V @materialized(if: false) {id: String sum: Int n: Float books: JSON}");

    assertThat(data("{V{sum n books}}"))
        .isEqualTo("{'V':[{'books':[{'title':'B1'}],'n':1,'sum':30}]}");
  }

  @Test
  void givenAChainOfStoredViews_whenAllAreRefreshedOnce_thenEachIsCurrent() throws Exception {
    String source = "Book";
    for (int i = 5; i > 0; i--) {
      add(
          source + " {title}",
          "type C%d @materialized(if: %s) {title: String}".formatted(i, i != 3));
      source = "C" + i;
    }

    assertThat(sendRequest(node, "POST", "/api/v0/view/refresh", "").statusCode()).isEqualTo(200);

    assertThat(data("{_count(C1:{})}")).isEqualTo("{'_count':3}");
    assertThat(sendRequest(node, "POST", "/api/v0/view/refresh?name=C9", "").body())
        .contains("collection not found. Name: C9");
    assertThat(sendRequest(node, "POST", "/api/v0/view/refresh?collection_id=c9", "").body())
        .contains("collection not found. CollectionID: c9");
  }

  @Test
  void givenAnOrderOfAnArray_whenAViewIsAdded_thenItNamesNoFields() throws Exception {
    HttpResponse<String> added =
        tryAdd("Book {top: _max(scores: {order: DESC, limit: 1})}", "type Top {top: Float}");
    assertThat(added.body())
        .contains("{\"Conditions\":[{\"Fields\":null,\"Direction\":\"DESC\"}]}");
    refresh("Top");
    assertThat(data("{Top{top}}")).isEqualTo("{'Top':[{'top':2},{'top':2},{'top':2}]}");
  }

  @Test
  void givenARowWithoutTheObjectAskedAbout_whenFiltered_thenItsFieldsAreUnset() throws Exception {
    data("mutation{create_Book(input:{title:'C1'}){title}}");
    add(
        "Book {title author {name}}",
        "type Shelf @materialized(if: false) {title: String author: Writer}"
            + " interface Writer {name: String}");
    assertThat(data("{Shelf(filter:{author:{name:{_eq:null}}}){title}}"))
        .isEqualTo("{'Shelf':[{'title':'C1'}]}");
  }
}
