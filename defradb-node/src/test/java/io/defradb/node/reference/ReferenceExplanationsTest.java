package io.defradb.node.reference;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Surprising explanations that are equal to those of the reference. */
class ReferenceExplanationsTest {
  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    String sdl =
        "type A {name: String age: Int nums: [Int] j: JSON h: H @primary}"
            + " type H {no: Int @index s: String a: A}";
    assertThat(sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
    data("mutation{create_H(input:[{no:1,s:'x'},{no:2,s:'x'},{no:3,s:'y'}]){no}}");
    data(
        "mutation{create_A(input:[{name:'a',age:1,nums:[1,2]},{name:'b',age:2,nums:[3]},"
            + "{name:'c',age:3,nums:[1,1,1]},{name:'d',age:4}]){name}}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** Returns the data of a successful request; {@code '} stands for a quote. */
  private String data(String request) throws Exception {
    String answer = graphql(node, request.replace("'", "\\\""));
    assertThat(answer).startsWith("{\"data\":{").doesNotContain("\"errors\"");
    return answer.replace("\"", "'");
  }

  private String explained(String type, String arguments) throws Exception {
    return data(
        "query @explain(type:" + type + "){A(" + arguments + "){name c:_count(nums:{}) x:age}}");
  }

  @Test
  void givenAFilterOnAnAggregate_whenExecuted_thenItsNodePassesOverRows() throws Exception {
    assertThat(explained("execute", "filter:{_not:{_alias:{c:{_gt:1}}}},order:{name:ASC}"))
        .contains("{'orderNode':{'countNode':{'iterations':5,'selectNode':{'filterMatches':4,")
        .contains("'iterations':5}}},'iterations':3}");
    assertThat(explained("execute", "filter:{_or:[{_alias:{c:{_gt:1}}},{name:{_ne:'a'}}]}"))
        .contains("{'countNode':{'iterations':4,'selectNode':{'filterMatches':3,");
  }

  @Test
  void givenAFilterOnAnAggregateOfGroups_whenExecuted_thenOnlyGroupsThatPassAreCountedAbove()
      throws Exception {
    data("mutation{create_A(input:{name:'e',age:4}){name}}"); // a second one of that age
    String groups = "query @explain(type:execute){A(groupBy:[age],filter:{_alias:{n:{_gt:1}}}";
    assertThat(data(groups + ",order:{age:DESC}){age n:_count(_group:{})}}"))
        .contains("{'orderNode':{'countNode':{'groupNode':{'childSelections':4,'groups':4,")
        .contains("'iterations':5},'iterations':2}");
    assertThat(data(groups + ",limit:1){age n:_avg(_group:{field:age})}}"))
        .contains("'averageNode':{'countNode':{");
  }

  /** Four documents are in two groups; a limit of one hides the other group. */
  @Test
  void givenGroupsInsideGroups_whenExecuted_thenALimitHidesGroupsNotDocuments() throws Exception {
    data("mutation{create_H(input:{no:4,s:'y'}){no}}");
    assertThat(
            data(
                "query @explain(type:execute){H(groupBy:[a_id]){a_id _group(groupBy:[s],limit:1)"
                    + "{s}}}"))
        .contains("'groups':1,'hiddenAfterLimit':1,'hiddenBeforeOffset':0,");
  }

  @Test
  void givenAFilterOnWhatIsSelectedInside_whenExplained_thenThatSelectionJoinsIt()
      throws Exception {
    assertThat(data("query @explain{A(filter:{h:{a:{h:{no:{_gt:1}}}}}){name h{a{name}}}}"))
        .contains("'subTypeName':'h'}}}},'subTypeName':'a'}}}},'subTypeName':'h'}");
  }

  /**
   * A part of {@code _and} with conditions on both sides prevents the scan from testing the other
   * parts.
   */
  @Test
  void givenConditionsOnBothSides_whenExecuted_thenTheyWaitForTheJoin() throws Exception {
    assertThat(
            data(
                "query @explain(type:execute){A(filter:{_and:[{name:{_eq:'a'}},"
                    + "{h:{s:{_eq:'x'}},age:{_eq:1}}]}){name h{s}}}"))
        .contains("'typeIndexJoin':{'iterations':5,");
  }

  @Test
  void givenAFilterOnAnotherNameOfAField_whenExecuted_thenTheScanTestsIt() throws Exception {
    assertThat(explained("execute", "filter:{_or:[{_alias:{x:{_gt:3}}},{name:{_eq:'a'}}]}"))
        .contains("{'countNode':{'iterations':3,'selectNode':{'filterMatches':2,");
  }

  @Test
  void givenAFilterOnAliases_whenExplained_thenTheScanShowsWhatItTests() throws Exception {
    assertThat(explained("simple", "filter:{_not:{_alias:{c:{_gt:1}}}}")).contains("'filter':{},");
    assertThat(explained("simple", "filter:{_or:[{_alias:{c:{_gt:1}}},{name:{_ne:'a'}}]}"))
        .contains("'filter':{'_or':[{'name':{'_ne':'a'}}]},");
    assertThat(explained("simple", "filter:{_or:[{_alias:{x:{_gt:3}}},{name:{_eq:'a'}}]}"))
        .contains("'filter':{'_or':[{'_alias':{'age':{'_gt':3}}},{'name':{'_eq':'a'}}]},");
  }

  /** The join starts with the results of the index and loses its order. */
  @Test
  void givenAnIndexOnRelatedDocuments_whenFilteredByIt_thenTheirScanShowsTheFilter()
      throws Exception {
    assertThat(
            data(
                "query @explain{A(filter:{h:{no:{_gt:1},s:{_eq:'x'}}},order:{h:{no:DESC}})"
                    + "{name h{s}}}"))
        .contains("{'orderNode':{'orderings':[{'direction':'DESC','fields':['h','no']}]")
        .contains("'collectionName':'H','filter':{'no':{'_gt':1},'s':{'_eq':'x'}},");
    assertThat(data("query @explain{A(order:{h:{no:DESC}}){name h{s}}}"))
        .doesNotContain("orderNode");
  }

  @Test
  void givenNoDocIds_whenExecuted_thenAllIsReadAndNothingGiven() throws Exception {
    assertThat(data("query @explain(type:execute){A(docID:[]){name}}"))
        .contains("'filterMatches':4,'iterations':1,'scanNode':{'docFetches':4,");
  }

  @Test
  void givenADeletedDocument_whenALimitEndsBeforeIt_thenItWasReadAhead() throws Exception {
    data("mutation{delete_A(filter:{age:{_eq:4}}){name}}");
    assertThat(data("query @explain(type:execute){A(showDeleted:true,limit:1){name}}"))
        .contains("'scanNode':{'docFetches':2,");
    assertThat(data("query @explain(type:execute){A(showDeleted:true){name}}"))
        .contains("'scanNode':{'docFetches':4,");
  }

  @Test
  void givenAView_whenFilteredByWhatIsInside_thenTheFilterIsShown() throws Exception {
    String view =
        "{\"Query\":\"A{name h{no}}\",\"SDL\":\"type V @materialized(if:false) "
            + "{name:String h:W} interface W {no:Int}\"}";
    assertThat(sendRequest(node, "POST", "/api/v0/view", view).statusCode()).isEqualTo(200);
    assertThat(data("query @explain{V(filter:{h:{no:{_gt:1}}}){name}}"))
        .contains("{'selectNode':{'docID':null,'filter':{'h':{'no':{'_gt':1}}},'selectTopNode':");
  }

  @Test
  void givenAnAggregateOverFilteredRelations_whenExplained_thenItsSourceShowsWhatIsNotJoined()
      throws Exception {
    assertThat(data("query @explain{_count(A:{filter:{h:{no:{_gt:1}}}})}"))
        .contains("{'countNode':{'sources':[{'fieldName':'A','filter':{}}]}}");
    assertThat(data("query @explain{_sum(A:{field:age,filter:{h:{no:{_gt:1}},age:{_ne:1}}})}"))
        .contains("'fieldName':'A','filter':{'age':{'_ne':1}}}]}}");
  }

  @Test
  void givenSeveralConditionsOnJson_whenExplained_thenTheyStandAsWritten() throws Exception {
    assertThat(data("query @explain{A(filter:{j:{x:{_gt:0,_lt:5},y:{_eq:1}}}){name}}"))
        .contains("'filter':{'j':{'x':{'_gt':0,'_lt':5},'y':{'_eq':1}}},");
  }
}
