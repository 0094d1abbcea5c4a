package io.defradb.node.query;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An index makes a query faster and never changes its result. */
class IndexedAnswersTest {
  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void define(String sdl) throws Exception {
    assertThat(sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
  }

  private String answer(String request) throws Exception {
    return graphql(node, request.replace("'", "\\\"")).replace("\"", "'");
  }

  private String createAuthor(String name) throws Exception {
    String created = answer("mutation{create_Author(input:{name:'%s'}){_docID}}".formatted(name));
    return created.substring(created.indexOf("bae-"), created.indexOf("'}"));
  }

  @Test
  void givenADeletedDocument_whenItIsShownByAnIndexedValue_thenItIsThere() throws Exception {
    define(
        "type Author {name: String books: [Book]}"
            + " type Book {title: String @index author: Author @index}");
    String author = createAuthor("Ann");
    answer("mutation{create_Book(input:{title:'Dunes',author:'%s'}){title}}".formatted(author));
    answer("mutation{delete_Book(filter:{title:{_eq:'Dunes'}}){title}}");
    assertThat(answer("{Book(showDeleted:true,filter:{title:{_eq:'Dunes'}}){title _deleted}}"))
        .isEqualTo("{'data':{'Book':[{'_deleted':true,'title':'Dunes'}]}}");
    assertThat(answer("{Author(showDeleted:true){books{title}}}"))
        .isEqualTo("{'data':{'Author':[{'books':[{'title':'Dunes'}]}]}}");
    assertThat(answer("{Author(showDeleted:true,filter:{books:{title:{_eq:'Dunes'}}}){name}}"))
        .isEqualTo("{'data':{'Author':[{'name':'Ann'}]}}");
    assertThat(answer("{Author{books{title}}}")).isEqualTo("{'data':{'Author':[{'books':[]}]}}");
  }

  /** The first index with that ID belongs to a description that was replaced. */
  @Test
  void givenACollectionAddedAgainWithoutAnIndex_whenOneIsCreated_thenItHoldsNoOlderValues()
      throws Exception {
    define("type User {name: String @index(unique: true) age: Int}");
    answer("mutation{create_User(input:{name:'Ann',age:1}){name}}");
    String described = sendRequest(node, "GET", "/api/v0/collections?name=User", "").body();
    String version = described.replaceFirst(".*?\"VersionID\":\"(\\w+)\".*\\s*", "$1");
    String patch = "[{'op':'replace','path':'/%s/IsActive','value':false}]".formatted(version);
    String body = "\"" + patch.replace("'", "\\\"") + "\"";
    assertThat(sendRequest(node, "PATCH", "/api/v0/collections", body).statusCode()).isEqualTo(200);
    define("type User {name: String age: Int}");
    answer("mutation{update_User(input:{name:'Anna'}){name}}");
    String index = "{\"Fields\":[{\"Name\":\"name\"}],\"Unique\":true}";
    assertThat(sendRequest(node, "POST", "/api/v0/collections/User/indexes", index).statusCode())
        .isEqualTo(200);
    assertThat(answer("mutation{create_User(input:{name:'Ann',age:2}){name}}"))
        .isEqualTo("{'data':{'create_User':[{'name':'Ann'}]}}");
  }

  /** The index contains P1 twice, once for each tag, and not P2. */
  @Test
  void givenAnIndexOnARelationAndAList_whenRelatedDocumentsAreQueried_thenEachComesOnce()
      throws Exception {
    define(
        "type Author {name: String posts: [Post]}"
            + " type Post @index(includes: [{field: \"author\"}, {field: \"tags\"}])"
            + " {title: String tags: [String!] author: Author}");
    String author = createAuthor("Ann");
    answer(
        "mutation{create_Post(input:{title:'P1',tags:['a','b'],author:'%s'}){title}}"
            .formatted(author));
    answer(
        "mutation{create_Post(input:{title:'P2',tags:[],author:'%s'}){title}}".formatted(author));
    assertThat(answer("{Author{posts(order:{title:ASC}){title}}}"))
        .isEqualTo("{'data':{'Author':[{'posts':[{'title':'P1'},{'title':'P2'}]}]}}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "n:{_eq:30}",
        "n:{_eq:true}",
        "n:{_eq:'a'}",
        "s:{_eq:'a'}",
        "s:{_eq:30}",
        "n:{_gt:29}",
        "n:{_gt:true}",
        "n:{_lt:'a'}",
        "d:{_gt:'2026-01-01T00:00:00Z'}",
        "d:{_gt:5}"
      })
  void givenAConditionOnAnAlias_whenTheFieldIsIndexed_thenTheAnswerIsTheSame(String condition)
      throws Exception {
    define(
        "type Plain {age: Int name: String born: DateTime}"
            + " type Indexed {age: Int @index name: String @index born: DateTime @index}");
    String selection = "(filter:{_alias:{" + condition + "}}){n:age s:name d:born}}";
    for (String type : List.of("Plain", "Indexed")) {
      answer(
          "mutation{create_%s(input:{age:30,name:'a',born:'2026-01-02T00:00:00Z'}){age}}"
              .formatted(type));
    }
    assertThat(answer("{Indexed" + selection))
        .isEqualTo(answer("{Plain" + selection).replace("Plain", "Indexed"));
  }

  /** It is stored as a missing value, and matches that. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "d:{_le:ZERO}",
        "d:{_ge:ZERO}",
        "d:{_gt:ZERO}",
        "d:{_lt:ZERO}",
        "d:{_eq:ZERO}",
        "d:{_in:[ZERO]}",
        "d:{_ge:ZERO,_lt:'2026-01-02T00:00:00Z'}",
        "d:{_le:ZERO,_ge:ZERO}",
        "_alias:{x:{_le:ZERO}}"
      })
  void givenTheZeroTime_whenTheFieldIsIndexed_thenTheAnswerIsTheSame(String condition)
      throws Exception {
    define("type Plain {n: Int d: DateTime} type Indexed {n: Int d: DateTime @index}");
    for (String type : List.of("Plain", "Indexed")) {
      answer(
          "mutation{create_%s(input:[{n:1},{n:2,d:'2026-01-01T00:00:00Z'}]){n}}".formatted(type));
    }
    String filter = condition.replace("ZERO", "'0001-01-01T00:00:00Z'");
    String selection = "(order:{n:ASC},filter:{" + filter + "}){n x:d}}";
    assertThat(answer("{Indexed" + selection))
        .contains("'data'")
        .isEqualTo(answer("{Plain" + selection).replace("Plain", "Indexed"));
  }

  @Test
  void givenAWholeNumber_whenAnAliasIsComparedWithIt_thenTheIndexedFieldIsFound() throws Exception {
    define("type User {age: Int @index}");
    answer("mutation{create_User(input:{age:30}){age}}");
    assertThat(answer("{User(filter:{_alias:{years:{_eq:30}}}){years:age}}"))
        .isEqualTo("{'data':{'User':[{'years':30}]}}");
  }
}
