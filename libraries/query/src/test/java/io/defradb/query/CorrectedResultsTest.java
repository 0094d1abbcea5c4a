package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.graphql.GraphqlParser;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.request.Request;
import io.defradb.v019.Dialect;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests to which the reference responds with a wrong result and no error. */
class CorrectedResultsTest {
  private final StoreFixture node = StoreFixture.inMemory();
  private final GraphqlParser parser = new GraphqlParser();
  private final RequestRunner runner =
      Dialect.newRequestRunner(QueryLimits.DEFAULT, ViewQueries.NONE);
  private String first = "";
  private String second = "";

  @BeforeEach
  void createDocuments() {
    node.addSchema(
        "type A {n: Int k: Int s: String l: [Int] b: B} type B {m: Int as: [A]}"
            + " type P {n: Int q: Q @primary} type Q {m: Int p: P} type J {n: Int j: JSON}");
    first = created("B", "{m:1}");
    second = created("B", "{m:2}");
    created("A", "{n:1,k:1,s:'a',b:'" + first + "'}");
    created("A", "{n:2,k:1,s:'a',b:'" + second + "'}");
    created("A", "{n:3,k:1,s:'b',b:'" + second + "'}");
    created("A", "{n:4,k:2,s:'b',b:'" + first + "'}");
  }

  @AfterEach
  void close() {
    node.close();
  }

  /** Returns the data of a response without quotes. In the request, {@code '} is a quote. */
  private String data(String text) {
    var out = new JsonWriter();
    try (Transaction transaction = node.database().begin(false)) {
      Request request =
          parser.parse(text.replace('\'', '"'), "", Map.of(), transaction.catalog()).asked();
      runner.run(request, transaction, Principal.ANONYMOUS, out);
      transaction.commit();
    }
    return new String(out.toBytes(), StandardCharsets.UTF_8).replace("\"", "");
  }

  private String created(String collection, String input) {
    String data = data("mutation{create_" + collection + "(input:" + input + "){_docID}}");
    return data.substring(data.indexOf("bae-"), data.indexOf('}'));
  }

  @Test
  void givenASelectionOfTheRelation_whenFilteredOrOrderedByIt_thenAllRelatedDocumentsCount() {
    assertThat(data("{B(filter:{as:{n:{_eq:2}}}){m as(filter:{n:{_eq:3}}){n}}}"))
        .isEqualTo("{B:[{as:[{n:3}],m:2}]}");
    assertThat(data("{B(filter:{as:{n:{_eq:2}}}){m as(order:{n:DESC},limit:1){n}}}"))
        .isEqualTo("{B:[{as:[{n:3}],m:2}]}");
    assertThat(data("{A(order:[{b:{m:DESC}},{n:ASC}]){n b(filter:{m:{_eq:1}}){m}}}"))
        .isEqualTo("{A:[{b:null,n:2},{b:null,n:3},{b:{m:1},n:1},{b:{m:1},n:4}]}");
  }

  @Test
  void givenNoRelatedDocument_whenOneOfItsListMustMatch_thenNothingMatches() {
    created("A", "{n:5}");
    assertThat(data("{A(filter:{n:{_ge:4},b:{as:{n:{_ne:2}}}}){n}}")).isEqualTo("{A:[{n:4}]}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{A(limit:-1){n}}",
        "{A(offset:-1){n}}",
        "{B{as(limit:-1){n}}}",
        "{_count(A:{limit:-1})}",
        "{A{_sum(l:{offset:-2})}}",
        "{A(groupBy:[k],order:{k:ASC}){_group(limit:-1){n}}}",
        "{commits(limit:-1){cid}}",
        "query @explain{A(limit:-1){n}}"
      })
  void givenNegativeBounds_whenQueried_thenTheyAreRejected(String request) {
    assertThatThrownBy(() -> data(request)).hasMessageContaining("must not be negative");
  }

  @Test
  void givenDocumentsFoundByTheirKey_whenFilteredByThatKey_thenTheFilterApplies() {
    String counted = "{B(order:{m:ASC}){_count(as:{filter:{b_id:{_ne:'%s'}}})}}";
    assertThat(data(counted.formatted(second))).isEqualTo("{B:[{_count:2},{_count:0}]}");
    assertThat(data("{B{as(filter:{b_id:{_eq:null}}){n}}}")).isEqualTo("{B:[{as:[]},{as:[]}]}");
    assertThat(data("{B(docID:'%s',filter:{_docID:{_eq:'%s'}}){m}}".formatted(first, second)))
        .isEqualTo("{B:[]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n", "n _count(l:{})", "n b{m}", "n b_id"})
  void givenNoAlternatives_whenAnythingIsSelectedBesideThem_thenNothingMatches(String selected) {
    assertThat(data("{A(filter:{_or:[]}){" + selected + "}}")).isEqualTo("{A:[]}");
  }

  @Test
  void givenGroupsUnderAnOrder_whenMembersAreLimited_thenTheLimitApplies() {
    assertThat(data("{A(groupBy:[k],order:{k:DESC}){k _group(order:{n:ASC},limit:1){n}}}"))
        .isEqualTo("{A:[{_group:[{n:4}],k:2},{_group:[{n:1}],k:1}]}");
  }

  @Test
  void givenAKeyOfGroupsThatIsNotSelected_whenGrouped_thenItSeparatesGroups() {
    assertThat(data("{A(groupBy:[s,k],order:[{k:ASC},{_alias:{c:ASC}}]){k c:_count(_group:{})}}"))
        .isEqualTo("{A:[{c:1,k:1},{c:2,k:1},{c:1,k:2}]}");
  }

  @Test
  void givenGroups_whenARelationOrListIsSelected_thenItMustBeAKey() {
    assertThat(data("{A(groupBy:[b_id],order:{b:{m:ASC}}){b{m} _sum(_group:{field:n})}}"))
        .isEqualTo("{A:[{_sum:5,b:{m:1}},{_sum:5,b:{m:2}}]}");
    assertThatThrownBy(() -> data("{A(groupBy:[k]){k b{m}}}"))
        .hasMessage("cannot select a non-group-by field at group-level. Field: b");
    assertThatThrownBy(() -> data("{A(groupBy:[k]){k _sum(l:{})}}"))
        .hasMessageEndingWith("Field: l");
    assertThatThrownBy(() -> data("{A(groupBy:[k]){k _version{cid}}}"))
        .hasMessageEndingWith("Field: _version");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "as{n}", "_count(as:{})"})
  void givenAnythingSelectedBeside_whenAnAggregateIsOrderedThroughARelation_thenItIsComputed(
      String beside) {
    assertThat(data("{B{" + beside + " _sum(as:{field:n,order:{b:{m:DESC}}})}}"))
        .contains("_sum:5");
  }

  @Test
  void givenAKeyThatTheOtherSideHolds_whenItsDocumentIsFilteredAway_thenTheKeyIsReturned() {
    String holder = created("P", "{n:7,q:'" + created("Q", "{m:1}") + "'}");
    assertThat(data("{Q{p(filter:{n:{_eq:8}}){n} p_id}}"))
        .isEqualTo("{Q:[{p:null,p_id:" + holder + "}]}");
  }

  @Test
  void givenASelectionThatShowsLess_whenAggregatedBesideIt_thenAllDocumentsCount() {
    assertThat(
            data(
                "{A(groupBy:[k],filter:{k:{_eq:1}})"
                    + "{_group(groupBy:[s]){s} _count(_group:{}) _sum(_group:{field:n})}}"))
        .contains("_count:3", "_sum:6");
    assertThat(data("{B(filter:{m:{_eq:1}}){as(docID:[]){n} _count(as:{})}}"))
        .isEqualTo("{B:[{_count:2,as:[]}]}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"limit:1", "offset:1", "filter:{n:{_eq:1}}", "docID:[]", "order:{s:DESC},limit:1"})
  void givenARestrictedList_whenItsAggregatesAreAggregated_thenAllRowsCount(String arguments) {
    data("mutation{update_A(input:{l:[1,2]}){n}}");
    assertThat(data("{B{t:_sum(as:{field:_sum}) as(%s){_sum(l:{})}}}".formatted(arguments)))
        .containsSubsequence("t:6}", "t:6}");
    String groups =
        "{A(groupBy:[k],filter:{k:{_eq:1}}){t:_sum(_group:{field:_count})"
            + " u:_avg(_group:{field:_count}) v:_min(_group:{field:_count})"
            + " w:_max(_group:{field:_count}) g:_group(groupBy:[s],%s){c:_count(_group:{})}}}";
    assertThat(data(groups.formatted(arguments))).endsWith("t:3,u:1.5,v:1,w:2}]}");
    String deep =
        "{B(groupBy:[m]){t:_sum(_group:{field:_sum})"
            + " _group(offset:1){_sum(as:{field:_sum}) as(%s){_sum(l:{})}}}}";
    assertThat(data(deep.formatted(arguments))).containsSubsequence("t:6}", "t:6}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "order:{s:ASC},limit:1|2",
        "order:{s:ASC},offset:1|1",
        "filter:{n:{_ge:2}}|2",
        "filter:{_alias:{top:{_eq:2}}}|2",
        "order:{_alias:{top:DESC}},limit:1|1"
      })
  void givenAnAggregateOfAggregates_whenItHasArguments_thenTheyChooseItsRows(
      String arguments, int total) {
    String request =
        "{A(groupBy:[k],filter:{k:{_eq:1}}){t:_sum(_group:{field:_count,%s})".formatted(arguments)
            + " _group(groupBy:[s],offset:2){_count(_group:{}) top:_max(_group:{field:n})}}}";
    assertThat(data(request)).isEqualTo("{A:[{_group:[],t:" + total + "}]}");
    assertThat(data("query @explain(type:execute)" + request)).contains("sumNode");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "as{a:_sum(l:{limit:1}) _sum(l:{})}",
        "a:as(limit:1){x:_sum(l:{})} b:as(offset:1){y:_sum(l:{})}"
      })
  void givenSeveralInnerAggregates_whenOneHasTheNameOrAllAreEqual_thenItIsUsed(String lists) {
    data("mutation{update_A(input:{l:[1,2]}){n}}");
    assertThat(data("{B{t:_sum(as:{field:_sum}) " + lists + "}}")).endsWith("t:6}]}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "as{a:_sum(l:{limit:1}) b:_sum(l:{})}",
        "a:as(groupBy:[k]){_sum(_group:{field:n})} b:as(groupBy:[s]){_sum(_group:{field:n})}",
        "a:as(groupBy:[k]){_sum(_group:{field:_sum}) _group{_sum(l:{})}}"
            + " b:as(groupBy:[k]){_sum(_group:{field:_sum}) _group{_sum(l:{limit:1})}}"
      })
  void givenDifferentInnerAggregates_whenAllMatch_thenTheOuterOneIsRejected(String lists) {
    assertThatThrownBy(() -> data("{B{_max(as:{field:_sum}) " + lists + "}}"))
        .hasMessageStartingWith("an aggregate of aggregates matches different");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{B{_sum(as:{field:_sum})}}", "{_sum(A:{field:_sum}) A{_sum(l:{})}}"})
  void givenNoInnerAggregate_whenItIsAggregated_thenTheErrorSaysWhatIsNeeded(String request) {
    assertThatThrownBy(() -> data(request)).hasMessageContaining("that has the inner aggregate");
  }

  @Test
  void givenAnIntegerInAListOfJson_whenSearchedByALiteral_thenItIsFound() {
    created("J", "[{n:1,j:{l:[1,2]}},{n:2,j:{l:['a']}}]");
    assertThat(data("{J(filter:{j:{_eq:{l:[1,2]}}}){n}}")).isEqualTo("{J:[{n:1}]}");
    assertThat(data("{J(filter:{j:{l:{_nin:[[1,2]]}}}){n}}")).isEqualTo("{J:[{n:2}]}");
  }

  @Test
  void givenListsInsideObjectsOfAJsonList_whenFiltered_thenOneElementMustMeetAllConditions() {
    created("J", "[{n:1,j:[{a:1,l:[{b:2}]},5]},{n:2,j:[{a:1,l:[]},{a:0,l:[{b:2}]}]}]");
    String request = "{J(filter:{j:{_any:{a:{_eq:1},l:{_any:{b:{_gt:1}}}}}}){n}}";
    assertThat(data(request)).isEqualTo("{J:[{n:1}]}");
    assertThat(data("query @explain" + request))
        .contains("filter:{j:{_any:{a:{_eq:1},l:{_any:{b:{_gt:1}}}}}}");
    assertThatThrownBy(() -> data("{J(filter:{j:{_any:{a:{_gte:1}}}}){n}}"))
        .hasMessage("unknown operator. Operator: _gte");
  }

  @Test
  void givenAChangeOfAFieldOfTheFilter_whenItRuns_thenExactlyTheChangedDocumentsAreReturned() {
    String claim = "mutation{update_A(filter:{k:{_eq:2}},input:{k:1}){n k}}";
    assertThat(data(claim)).isEqualTo("{update_A:[{k:1,n:4}]}");
    assertThat(data(claim)).isEqualTo("{update_A:[]}");
    assertThat(data("mutation{upsert_A(filter:{n:{_eq:4}},create:{n:0},update:{n:5}){n}}"))
        .isEqualTo("{upsert_A:[{n:5}]}");
    // After the change, the filter matches another document as well.
    assertThat(
            data(
                "mutation{update_A(filter:{_or:[{n:{_eq:2}},{b:{as:{k:{_eq:9}}}}]},input:{k:9}){n}}"))
        .isEqualTo("{update_A:[{n:2}]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(input:[])", "(input:null)", ""})
  void givenNoInput_whenCreated_thenNoDocumentIsReturned(String arguments) {
    assertThat(data("mutation{create_A" + arguments + "{n}}")).isEqualTo("{create_A:[]}");
  }
}
