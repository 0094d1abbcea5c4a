package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A value that is missing, null, empty or zero never stands for everything, or for a number. */
class MissingValuesTest {
  private final InMemoryNode node = new InMemoryNode();

  @BeforeEach
  void createDocuments() {
    node.addSchema(
        "type A { n: Int l: [Int] v: [Float32!] w: [Float!] j: JSON bs: [B] } type B { x: Float a: A }");
    answer(
        "mutation { create_A(input: [{n: 1, l: [null, 2, 4], v: [0.5, 1], w: [0.5, 1]}, {n: 2}]) {n} }");
  }

  private String answer(String request) {
    return answer(request, Map.of());
  }

  private String answer(String request, Map<String, Object> variables) {
    var answer = node.answer(request, null, variables);
    return answer.has("errors")
        ? "error: " + answer.at("/errors/0/message").asText()
        : answer.get("data").toString().replace("\"", "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{n: {}}",
        "{_and: []}",
        "{_and: null}",
        "{_or: null}",
        "{_not: null}",
        "{_or: [{}, {n: {_eq: 1}}]}",
        "{_not: {_or: []}}",
        "{_alias: {}}",
        "{_alias: null}",
        "{_alias: {n: {}}}",
        "{bs: {}}",
        "{bs: {x: {}}}",
        "{j: {a: {}}}",
        "{l: {_any: {}}}",
        "{l: {_none: null}}",
        "{n: {_ge: null}}",
        "{n: {_nin: null}}",
        "{j: {a: {_gt: null}}}"
      })
  void givenAnIncompleteCondition_whenItFiltersAnything_thenItIsRejected(String filter) {
    for (String request :
        List.of(
            "{ A(filter: %s) {n} }",
            "{ _count(A: {filter: %s}) }",
            "{ B { a(filter: %s) {n} } }",
            "subscription { A(filter: %s) {n} }",
            "mutation { delete_A(filter: %s) {n} }",
            "mutation { update_A(filter: %s, input: {n: 3}) {n} }",
            "mutation { upsert_A(filter: %s, create: {n: 3}, update: {n: 3}) {n} }")) {
      assertThat(answer(request.formatted(filter))).as(request).matches("error: .*leave .* out.*");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"docID: null", "docID: [null]", "filter: null", "filter: {}", "filter: {_or: []}"})
  void givenANullOrEmptySelector_whenDeleting_thenItIsRejected(String selector) {
    assertThat(answer("mutation { delete_A(" + selector + ") {n} }")).startsWith("error: the ");
    assertThat(answer("mutation { delete_A {n} }")).contains("n:1", "n:2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "query($u: Int) { A(filter: {n: {_eq: $u}}) {n} }",
        "query($u: Int) { A(filter: {n: {_nin: [$u]}}) {n} }",
        "query($u: Int) { A(filter: {j: {a: {_ne: $u}}}) {n} }",
        "query($u: IntOperatorBlock) { A(filter: {n: $u}) {n} }",
        "query($u: Int) { _count(A: {filter: {n: {_eq: $u}}}) }",
        "query($u: Int) { A { _sum(l: {filter: {_gt: $u}}) } }",
        "subscription($u: Int) { A(filter: {n: {_eq: $u}}) {n} }"
      })
  void givenAVariableWithoutAValue_whenItIsPartOfAFilter_thenItIsRejectedByName(String request) {
    assertThat(answer(request))
        .startsWith("error: a variable in the filter has no value")
        .endsWith("Variable: u");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "query($u: [String!]) { A(docID: $u) {n} }",
        "query($u: String) { A(cid: $u) {n} }",
        "query($u: ID) { commits(docID: $u) {cid} }",
        "subscription { A(docID: null) {n} }",
        "mutation($u: Boolean) { create_A(input: {n: 5}, encrypt: $u) {n} }",
        "mutation { create_A(input: {n: 5}, encryptFields: null) {n} }"
      })
  void givenNoValue_whenAnArgumentSelectsOrProtects_thenItIsRejected(String request) {
    assertThat(answer(request))
        .startsWith("error: the argument is null or its variable is missing");
  }

  @Test
  void givenNoFieldsToEncrypt_whenCreating_thenItIsRejected() {
    assertThat(answer("mutation { create_A(input: {n: 5}, encryptFields: []) {n} }"))
        .startsWith("error: encryptFields is empty");
  }

  @Test
  void givenAWholeFilterOrALimitAsAVariable_whenItHasNoValue_thenTheQueryIsNotNarrowed() {
    String request = "query($f: AFilterArg, $l: Int) { _count(A: {filter: $f, limit: $l}) }";

    assertThat(
            List.of(
                answer(request),
                answer(request, Collections.singletonMap("f", null)),
                answer(request, Map.of("f", Map.of()))))
        .containsOnly("{_count:2}");
    assertThat(answer(request, Map.of("f", Map.of("n", Map.of())))).contains("empty condition");
  }

  @Test
  void givenNullForARelation_whenNegated_thenDocumentsWithARelatedOneMatch() {
    String id = answer("{ A(limit: 1) {_docID} }").replaceAll(".*(bae-.{36}).*", "$1");
    answer("mutation { create_B(input: [{x: 1, a: \"" + id + "\"}, {x: 2}]) {x} }");

    assertThat(
            answer("{ B(filter: {_not: {a: null}}) {x} _count(A: {filter: {_not: {bs: null}}}) }"))
        .isEqualTo("{B:[{x:1}],_count:1}");
  }

  @Test
  void givenALimitOfZero_whenAnythingIsSelected_thenItHasNoRows() {
    assertThat(
            answer(
                "{ A(limit: 0, order: {n: ASC}) {n} _count(A: {limit: 0}) _max(A: {field: n, limit: 0}) }"))
        .isEqualTo("{A:[],_count:0,_max:null}");
    assertThat(answer("{ A(filter: {n: {_eq: 1}}) { _count(l: {limit: 0}) } }"))
        .isEqualTo("{A:[{_count:0}]}");
    assertThat(
            answer(
                "{ A(groupBy: [n], limit: 1) { _group(limit: 0) {n} _count(_group: {limit: 0}) } }"))
        .isEqualTo("{A:[{_count:0,_group:[]}]}");
  }

  @Test
  void givenNoValues_whenAveragedOrCompared_thenTheResultIsNullAndMatchesNoBound() {
    assertThat(
            answer(
                "{ A(filter: {n: {_eq: 2}}) { a: _avg(l: {}) b: _avg(bs: {field: x}) c: _similarity(v: {vector: [1, 1]}) } }"))
        .isEqualTo("{A:[{a:null,b:null,c:null}]}");
    assertThat(answer("{ A(filter: {_alias: {a: {_lt: 5}}}) { n a: _avg(l: {}) } }"))
        .isEqualTo("{A:[{a:3,n:1}]}");
  }

  @Test
  void givenNullAmongTheFirstValues_whenAveragedWithALimit_thenNoLaterValueTakesItsPlace() {
    assertThat(answer("{ A(filter: {n: {_eq: 1}}) { _avg(l: {limit: 2}) _sum(l: {limit: 2}) } }"))
        .isEqualTo("{A:[{_avg:2,_sum:2}]}");
  }

  @Test
  void givenAnOverflowOnTheWay_whenSummed_thenTheTotalIsExactOrRejected() {
    answer(
        "mutation { create_A(input: {n: 3, l: [9223372036854775807, 9, -11], w: [1e308, 1e308]}) {n} }");

    assertThat(answer("{ A(filter: {n: {_eq: 3}}) { _sum(l: {}) } }"))
        .isEqualTo("{A:[{_sum:9223372036854775805}]}");
    assertThat(answer("{ A { _sum(w: {}) } }")).startsWith("error: the sum is too large");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[Float32!]!", "[Float!]!", "[Float64!]!", "[Float32!]", "[Float]"})
  void givenDoublesInAVariable_whenTheyAreASearchVector_thenTheResultIsThatOfTheLiteral(
      String type) {
    List<Double> vector = List.of(0.23704100091796398, 0.9673254467607661);
    String selection = "{ A(filter: {n: {_eq: 1}}) { _similarity(v: {vector: %s}) } }";

    assertThat(answer("query($v: " + type + ") " + selection.formatted("$v"), Map.of("v", vector)))
        .isEqualTo(answer(selection.formatted(vector)))
        .startsWith("{A:[{_similarity:1.08");
  }

  @Test
  void givenAVectorThatIsAlsoStored_whenItHasTooManyDigits_thenItIsRejected() {
    assertThat(
            answer(
                "mutation($v: [Float32!]!) { create_A(input: {v: $v}) { _similarity(v: {vector: $v}) } }",
                Map.of("v", List.of(0.23704100091796398))))
        .contains("got invalid value");
  }
}
