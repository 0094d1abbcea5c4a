package io.defradb.node.query;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.graphqlIn;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A filter can refer to any selection by its alias. */
class AliasFiltersTest {
  @TempDir static Path root;
  private static DefraNode node;

  @BeforeAll
  static void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    String sdl =
        "type Author {name: String books: [Book]}"
            + " type Book {title: String rating: Float meta: JSON author: Author}";
    assertThat(sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
    String ann = id("mutation{create_Author(input:{name:'Ann'}){_docID}}");
    String bob = id("mutation{create_Author(input:{name:'Bob'}){_docID}}");
    String book =
        "mutation{create_Book(input:{title:'%s',rating:%s,author:'%s',meta:{a:%s}}){_docID}}";
    answer(book.formatted("Alps", 4.9, ann, 1));
    answer(book.formatted("Bays", 4.5, ann, 2));
    answer(book.formatted("Cliffs", 4.2, bob, 3));
    answer("mutation{create_Book(input:{title:'Dunes'}){_docID}}");
    answer("mutation{update_Book(filter:{title:{_eq:'Bays'}},input:{rating:4.4}){_docID}}");
    answer("mutation{update_Book(filter:{title:{_eq:'Bays'}},input:{rating:4.5}){_docID}}");
    storeNeighbours();
  }

  private static void storeNeighbours() throws Exception {
    String sdl = "type Long {n: Int i: Int @index l: [Int!] j: JSON m: JSON note: String}";
    assertThat(sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
    for (String n : new String[] {"9007199254740992", "9007199254740993"}) {
      answer(
          "mutation{create_Long(input:{n:N,i:N,l:[N],j:9007199254740992,m:[9007199254740992]}){n}}"
              .replace("N", n));
    }
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String answer(String request) throws Exception {
    return graphql(node, request.replace("'", "\\\"")).replace("\"", "'");
  }

  /** Returns the result of a mutation in a transaction that is then discarded. */
  private static String answerUndone(String mutation) throws Exception {
    String id = sendRequest(node, "POST", "/api/v0/tx", "").body().replaceAll("\\D", "");
    String answer = graphqlIn(node, id, mutation.replace("'", "\\\"")).replace("\"", "'");
    assertThat(sendRequest(node, "DELETE", "/api/v0/tx/" + id, "").statusCode()).isEqualTo(200);
    return answer;
  }

  private static String id(String mutation) throws Exception {
    return answer(mutation).replaceAll(".*'_docID':'([^']+)'.*", "$1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {w:{name:{_eq:'Ann'}}}                     | title w:author{name}            | Alps Bays
          {w:{n:{_eq:'Ann'}}}                        | title w:author{n:name}          | Alps Bays
          {w:{_alias:{n:{_eq:'Ann'}}}}               | title w:author{n:name}          | Alps Bays
          {w:{b:{title:{_eq:'Alps'}}}}               | title w:author{b:books{rating}} | Alps Bays
          {w:null}                                   | title w:author{name}            | Dunes
          {author:{name:{_eq:'Bob'}}}                | title author{name}              | Cliffs
          {m:{a:{_gt:1}}}                            | title m:meta                    | Bays Cliffs
          {v:{height:{_gt:2}}}                       | title v:_version{height}        | Bays
          {v:{h:{_gt:2}}}                            | title v:_version{h:height}      | Bays
          {_not:{w:{name:{_eq:'Ann'}}}}              | title w:author{name}            | Cliffs Dunes
          {_or:[{w:{name:{_eq:'Bob'}}},{r:{_gt:4.8}}]} | title r:rating w:author{name} | Alps Cliffs
          """)
  void givenAnAlias_whenFilteredByIt_thenThoseThatPassAreAnswered(
      String condition, String selections, String titles) throws Exception {
    String request = "{Book(order:{title:ASC},filter:{_alias:%s}){%s}}";
    String answer = answer(request.formatted(condition, selections));
    assertThat(titles(answer)).isEqualTo(titles);
  }

  private static String titles(String answer) {
    return answer
        .replaceAll("'title':'(\\w+)'", "<$1>")
        .replaceAll("[^<>]*<(\\w+)>[^<>]*", "$1 ")
        .strip();
  }

  @Test
  void givenAliasesAmongOtherConditions_whenFiltered_thenEachCounts() throws Exception {
    assertThat(
            answer(
                "{Book(filter:{_or:[{_alias:{w:{name:{_eq:'Bob'}}}},{title:{_eq:'Dunes'}}]},"
                    + "order:{title:ASC}){title w:author{name}}}"))
        .isEqualTo(
            "{'data':{'Book':[{'title':'Cliffs','w':{'name':'Bob'}},{'title':'Dunes','w':null}]}}");
    assertThat(answer("{Book(filter:{author:{_alias:{n:{_eq:'Bob'}}}}){title author{n:name}}}"))
        .isEqualTo("{'data':{'Book':[{'author':{'n':'Bob'},'title':'Cliffs'}]}}");
  }

  @Test
  void givenTwoAliasesOfOneRelation_whenFilteredByOne_thenItIsThatSelection() throws Exception {
    String request =
        "{Author(filter:{_alias:{%s:{rating:{_gt:4.8}}}}){name"
            + " low:books(filter:{rating:{_lt:4.6}}){title} all:books(order:{title:ASC}){title}}}";
    assertThat(answer(request.formatted("low"))).isEqualTo("{'data':{'Author':[]}}");
    assertThat(answer(request.formatted("all")))
        .isEqualTo(
            "{'data':{'Author':[{'all':[{'title':'Alps'},{'title':'Bays'}],"
                + "'low':[{'title':'Bays'}],'name':'Ann'}]}}");
  }

  @Test
  void givenTheMembersOfGroups_whenFilteredByTheirAlias_thenGroupsWithAMatchStay()
      throws Exception {
    assertThat(
            answer(
                "{Author(groupBy:[name],filter:{_alias:{g:{name:{_eq:'Bob'}}}}){name"
                    + " g:_group{name}}}"))
        .isEqualTo("{'data':{'Author':[{'g':[{'name':'Bob'}],'name':'Bob'}]}}");
  }

  @Test
  void givenAMutation_whenFilteredByAnAlias_thenOnlyThoseChange() throws Exception {
    assertThat(
            answer(
                "mutation{update_Book(filter:{_alias:{w:{name:{_eq:'Bob'}}}},input:{meta:{a:3}})"
                    + "{title w:author{name}}}"))
        .isEqualTo("{'data':{'update_Book':[{'title':'Cliffs','w':{'name':'Bob'}}]}}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"c:_count(_group:{})", "c:_count(_group:{}) _group{title}"})
  void givenAGroupedRelation_whenFilteredByWhatItsGroupsCount_thenItIsThatNumber(String counted)
      throws Exception {
    String selected = "{name b:books(groupBy:[title]){title " + counted + "}}";
    String some = "{_alias:{b:{c:{_gt:0}}}}";
    assertThat(answer("{Author(filter:" + some + ")" + selected + "}"))
        .contains("'name':'Ann'", "'name':'Bob'");
    assertThat(answerUndone("mutation{delete_Author(filter:" + some + ")" + selected + "}"))
        .contains("'name':'Ann'", "'name':'Bob'");
    String none = "(filter:{_not:" + some + "})" + selected + "}";
    assertThat(answer("{Author" + none)).isEqualTo("{'data':{'Author':[]}}");
    assertThat(answerUndone("mutation{delete_Author" + none))
        .isEqualTo("{'data':{'delete_Author':[]}}");
    String shown = none.replace("groupBy", "filter:{title:{_eq:'x'}},docID:[],limit:1,groupBy");
    assertThat(answerUndone("mutation{delete_Author" + shown))
        .as("the alias stands for no groups")
        .contains("'name':'Ann'", "'name':'Bob'");
  }

  @Test
  void givenGroupsOfAView_whenFilteredByTheAliasOfTheirMembers_thenGroupsWithAMatchStay()
      throws Exception {
    String view =
        "{\"Query\":\"Author{name books{title}}\","
            + "\"SDL\":\"type Shelf @materialized(if: false) {name: String books: [Volume]}"
            + " interface Volume {title: String}\"}";
    assertThat(sendRequest(node, "POST", "/api/v0/view", view).statusCode()).isEqualTo(200);
    assertThat(
            answer(
                "{Shelf(groupBy:[name],filter:{_alias:{g:{name:{_eq:'Bob'}}}}){name"
                    + " g:_group{name}}}"))
        .isEqualTo("{'data':{'Shelf':[{'g':[{'name':'Bob'}],'name':'Bob'}]}}");
    assertThat(
            answer(
                "{Shelf(filter:{_alias:{b:{title:{_eq:'Cliffs'}}}}){name"
                    + " b:books(filter:{title:{_ne:'x'}}){title}}}"))
        .isEqualTo("{'data':{'Shelf':[{'b':[{'title':'Cliffs'}],'name':'Bob'}]}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{_alias:{v:{height:{_gt:2}}}}          | title v:_version{height}          | Bays",
        "{_alias:{v:{h:{_gt:2}}}}               | title v:_version{h:height}        | Bays",
        "{_not:{_alias:{v:{height:{_gt:2}}}}} | title v:_version{height} | Alps Cliffs" + " Dunes",
        "{_alias:{w:{n:{_eq:'Bob'}}}}           | title w:author{n:name}            | Cliffs",
        "{author:{_alias:{n:{_eq:'Bob'}}}}      | title author{n:name}              | Cliffs",
        "{_alias:{w:{c:{_eq:1}}}}               | title w:author{c:_count(books:{})} | Cliffs",
        "{_alias:{w:{b:{t:{_eq:'Bays'}}}}}      | title w:author{b:books{t:title}}  | Alps Bays",
      })
  void givenAnAliasThatAQueryTakes_whenDocumentsAreDeleted_thenThoseThatPassAre(
      String filter, String selections, String titles) throws Exception {
    String query = "{Book(order:{title:ASC},filter:%s){%s}}".formatted(filter, selections);
    assertThat(titles(answer(query))).isEqualTo(titles);
    String deletion = "mutation{delete_Book(filter:%s){%s}}".formatted(filter, selections);
    assertThat(titles(answerUndone(deletion)).split(" "))
        .containsExactlyInAnyOrder(titles.split(" "));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{_alias:{v:{height:{_gt:2}}}}", "{_not:{_alias:{v:{height:{_gt:2}}}}}"})
  void givenAnAliasOfCommits_whenExplained_thenItSucceeds(String filter) throws Exception {
    for (String type : new String[] {"simple", "execute", "debug"}) {
      String selected = "(filter:" + filter + "){title v:_version{height}}}";
      assertThat(answer("query @explain(type:" + type + "){Book" + selected)).contains("'data':{");
      assertThat(answerUndone("mutation @explain(type:" + type + "){delete_Book" + selected))
          .contains("'data':{");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"filter:{title:{_eq:'Bays'}}", "order:{title:DESC},limit:1", "docID:[]"})
  void givenARelatedDocumentThatIsNotSelected_whenFiltered_thenItCountsByNameButNotByAlias(
      String narrowed) throws Exception {
    for (String operation : new String[] {"{Author(", "mutation{update_Author(input:{},"}) {
      String request =
          operation
              + "filter:{_not:%s,name:{_eq:'Ann'}}){name b:books("
              + narrowed
              + "){t:title}}}";
      assertThat(answerUndone(request.formatted("{_alias:{b:{t:{_eq:'Alps'}}}}")))
          .contains("'name':'Ann'");
      assertThat(answerUndone(request.formatted("{books:{title:{_eq:'Alps'}}}")))
          .endsWith("Author':[]}}");
    }
  }

  @Test
  void givenGroups_whenFilteredByAnAliasOfARelation_thenItsAliasesAreKnown() throws Exception {
    assertThat(
            answer(
                "{Author(groupBy:[_docID,name],filter:{_alias:{b:{t:{_eq:'Cliffs'}}}}){name"
                    + " b:books{t:title}}}"))
        .isEqualTo("{'data':{'Author':[{'b':[{'t':'Cliffs'}],'name':'Bob'}]}}");
  }

  /** Conditions on an alias have no type, so a plain value must not match everything. */
  @Test
  void givenAPlainValueBelowAnAlias_whenFiltered_thenItIsThatValueOrRefused() throws Exception {
    String books = "{Book(filter:{_alias:%s}){title w:author{name} v:_version{height}}}";
    assertThat(answer(books.formatted("{w:{name:'Bob'}}")))
        .contains("'title':'Cliffs'")
        .doesNotContain("Alps", "Dunes");
    assertThat(answer(books.formatted("{w:'Bob'}"))).contains("must be an object");
    assertThat(answer(books.formatted("{v:'Bob'}"))).contains("must be an object");
    assertThat(answer(books.formatted("{v:null}"))).isEqualTo("{'data':{'Book':[]}}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{_alias:{_not:[{r:{_lt:4}}]}}",
        "{_alias:{_not:'x'}}",
        "{_alias:{_not:{_or:['x']}}}",
        "{_alias:{_not:{r:{_lt:4},_or:null}}}",
        "{_not:{_alias:{r:{_lt:4},_or:null}}}",
        "{_not:{_alias:'x'}}",
        "{_not:{_alias:null}}",
        "{_alias:'x'}",
        "{_alias:null}",
        "{_alias:[{r:{_lt:5}}]}",
        "{_alias:{_or:['x']}}",
        "{_not:{author:{_alias:[{n:{_eq:'Bob'}}]}}}"
      })
  void givenNoObjectOfConditionsOnAliases_whenDeleting_thenItIsRefused(String filter)
      throws Exception {
    assertThat(answer("mutation{delete_Book(filter:" + filter + "){r:rating}}"))
        .containsAnyOf("must be an object", "has an empty condition");
    String body = "{'filter':" + filter.replaceAll("(\\w+):", "'$1':") + "}";
    assertThat(
            sendRequest(node, "DELETE", "/api/v0/collections/Book", body.replace('\'', '"')).body())
        .containsAnyOf("must be an object", "has an empty condition");
    assertThat(answer("{_count(Book:{})}")).isEqualTo("{'data':{'_count':4}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{_alias:{k:{_eq:9007199254740993}}}              | {'n':9007199254740993}",
        "{_alias:{x:{_eq:9007199254740993}}}              | {'n':9007199254740993}",
        "{_alias:{x:{_gt:9007199254740992}}}              | {'n':9007199254740993}",
        "{_alias:{x:{_lt:9007199254740993}}}              | {'n':9007199254740992}",
        "{_alias:{k:{_eq:9007199254740992}}}              | {'n':9007199254740992}",
        "{_alias:{k:{_in:[9007199254740993]}}}            | {'n':9007199254740993}",
        "{_alias:{k:{_gt:9007199254740992}}}              | {'n':9007199254740993}",
        "{_alias:{k:{_eq:$i}}}                            | {'n':9007199254740993}",
        "{_alias:{k:{_eq:$j}}}                            | {'n':9007199254740993}",
        "{_alias:{k:{_in:$l}}}                            | {'n':9007199254740993}",
        "{_alias:$f}                                      | {'n':9007199254740993}",
        "{_alias:{a:{_eq:$l}}}                            | {'n':9007199254740993}",
        "{j:{_eq:9007199254740992}} | {'n':9007199254740992},{'n':9007199254740993}",
        "{_alias:{k:{_lt:100000000000000000000}}} | {'n':9007199254740992},{'n':9007199254740993}",
        "{_alias:{k:{_in:[100000000000000000000]}}} | ``",
      })
  void givenNeighboursThatADoubleConfuses_whenFilteredByAnAlias_thenTheyAreTwo(
      String filter, String found) throws Exception {
    String declared =
        Stream.of("$i:Int", "$j:JSON", "$l:JSON", "$f:JSON")
            .filter(it -> filter.contains(it.substring(0, 2)))
            .collect(Collectors.joining(",", "query(", ")"))
            .replace("()", "");
    String query = declared + "{Long(order:{n:ASC},filter:" + filter + "){n k:n a:l x:i}}";
    String variables = "{'i':N,'j':N,'l':[N],'f':{'k':{'_eq':N}}}".replace("N", "9007199254740993");
    String body = "{'query':'" + query + "','variables':" + variables + "}";
    String answer =
        sendRequest(node, "POST", "/api/v0/graphql", body.replace('\'', '"')).body().strip();
    assertThat(answer.replace('"', '\'').replaceAll("'a':[^n]*('n':\\d+),'x':\\d+", "$1"))
        .isEqualTo("{'data':{'Long':[" + found + "]}}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"j:{_eq:N}", "j:{_in:[N]}", "m:{_eq:[N]}", "m:{_any:{_gt:N}}"})
  void givenAnIntegerThatJsonCannotHold_whenItIsAnOperand_thenItIsRejected(String condition)
      throws Exception {
    assertThat(answer("{Long(filter:{" + condition.replace("N", "9007199254740993") + "}){n}}"))
        .contains("9007199254740993 would become 9007199254740992");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'n':{'_eq':N}", "'n':N", "'l':[N]", "'l':{'_any':{'_eq':N}}"})
  void givenNeighboursThatADoubleConfuses_whenChangedByRest_thenTheyAreTwo(String condition)
      throws Exception {
    String body =
        ("{'filter':{" + condition + "},'updater':'{\\'note\\':\\'x\\'}'}")
            .replace("N", "9007199254740993")
            .replace('\'', '"');
    assertThat(sendRequest(node, "PATCH", "/api/v0/collections/Long", body).body())
        .contains("\"Count\":1");
  }

  @Test
  void givenTheDocIdOfARelation_whenItIsSelectedToo_thenAMutationFindsByIt() throws Exception {
    String ann =
        answer("{Author(filter:{name:{_eq:'Ann'}}){_docID}}").replaceAll(".*'(bae-[^']+)'.*", "$1");
    assertThat(
            answer(
                "mutation{update_Book(filter:{author:{_docID:{_eq:'%s'}},title:{_eq:'Alps'}},input:{meta:{a:1}}){title author{_docID}}}"
                    .formatted(ann)))
        .contains("'title':'Alps'");
  }

  @Test
  void givenAnUnknownFieldBelowAnAlias_whenFiltered_thenItIsNamed() throws Exception {
    assertThat(answer("{Book(filter:{_alias:{w:{x:{_eq:1}}}}){title w:author{name}}}"))
        .contains("field or alias not found. Name: x");
  }
}
