package io.defradb.node.reference;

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

/**
 * Surprising responses that are equal to those of the reference. The expected texts were returned
 * by the reference.
 */
class ReferenceWaysTest {
  private static final String PARIS = "bae-386533bc-0d99-5b98-a02d-244207fa5e13";
  private static final String ROME = "bae-1a3a4ec7-a050-598e-bec8-84f32ecada1b";

  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    String sdl =
        "type A {n: Int k: Int s: String d: Int @default(int: 5) l: [Int] b: B}"
            + " type B {m: Int t: String as: [A]}"
            + " type P {n: Int q: Q @primary} type Q {m: Int p: P}";
    assertThat(sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
    data("mutation{create_B(input:[{m:1,t:'x'},{m:2,t:'y'}]){m}}");
    data(
        "mutation{create_A(input:[{n:1,k:1,s:'a',b:'"
            + PARIS
            + "'},{n:2,k:1,s:'a',b:'"
            + ROME
            + "'},{n:3,k:1,s:'b',b:'"
            + ROME
            + "'},{n:4,k:2,s:'b',b:'"
            + PARIS
            + "'}]){n}}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** Returns the data of a response; {@code '} stands for a quote. */
  private String data(String request) throws Exception {
    return read(graphql(node, request.replace("'", "\\\"")));
  }

  private String data(String request, String variables) throws Exception {
    String body = "{\"query\":\"" + request + "\",\"variables\":" + variables + "}";
    return read(
        sendRequest(node, "POST", "/api/v0/graphql", body.replace("'", "\\\"")).body().strip());
  }

  private static String read(String answer) {
    assertThat(answer).startsWith("{\"data\":{").doesNotContain("\"errors\"");
    return answer.substring(8, answer.length() - 1).replace("\"", "'");
  }

  private String refusal(String request) throws Exception {
    String answer = graphql(node, request.replace("'", "\\\""));
    assertThat(answer).startsWith("{\"errors\":[{\"message\":\"");
    return answer;
  }

  @Test
  void givenAWriteThatCannotBe_whenQueriedByRest_thenTheTextIsTheReferences() throws Exception {
    String city = "/api/v0/collections/B/" + PARIS;
    assertThat(
            sendRequest(
                    node,
                    "PATCH",
                    city,
                    "{\"_docID\": \"bae-0a24cf29-b2c2-5861-9d00-abd6250c475d\"}")
                .body())
        .contains("unknown crdt. Type: none");
    String change =
        ("{'filter':{'_docID':{'_ne':null}},'updater':'{^t^:^x^,^_docID^:^" + PARIS + "^}'}")
            .replace("'", "\"")
            .replace("^", "\\\"");
    assertThat(sendRequest(node, "PATCH", "/api/v0/collections/B", change).body())
        .contains("unknown crdt. Type: none");
    assertThat(data("{commits(docID: '" + PARIS + "', fieldName: '_docID') {cid}}"))
        .isEqualTo("{'commits':[]}");
    assertThat(
            sendRequest(
                    node, "POST", "/api/v0/collections/B?encryptFields=z", "{\"m\":1,\"t\":\"x\"}")
                .body())
        .contains("a document with the given ID already exists");
    assertThat(sendRequest(node, "POST", "/api/v0/schema", "{}").body())
        .contains("Syntax Error GraphQL (1:1) Unexpected empty IN {}");
    String patch =
        "{'Patch':'[{^op^:^add^,^path^:^/A/Fields/z^,^value^:{^Kind^:4}}]',"
            + "'Migration':{'Lenses':[{'Path':'/nope'}]}}";
    assertThat(
            sendRequest(
                    node, "PATCH", "/api/v0/schema", patch.replace("'", "\"").replace("^", "\\\""))
                .body())
        .contains("invalid module path: /nope");
    assertThat(refusal("{A{z}}")).contains("Cannot query field");
  }

  @Test
  void givenFieldsThatAreNoKeys_whenGrouped_thenEachIsNamed() throws Exception {
    String each = "cannot select a non-group-by field at group-level. Field: ";
    for (String directive : List.of("", " @explain", " @explain(type: execute)")) {
      assertThat(refusal("query" + directive + "{A(groupBy:[n]){n k s}}"))
          .contains("{\"message\":\"" + each + "k\"},{\"message\":\"" + each + "s\"}");
      assertThat(refusal("query" + directive + "{A{n _group{n}}}"))
          .contains("_group may only be referenced when within a groupBy request");
      assertThat(refusal("query" + directive + "{A(order:{_alias:{x:ASC}}){n}}"))
          .contains("field or alias not found. Name: x");
      assertThat(refusal("query" + directive + "{A(cid:'x'){n}}"))
          .contains("invalid cid: cid too short");
    }
  }

  @Test
  void givenCommitsOfNoNamedField_whenQueried_thenThoseOfTheDocument() throws Exception {
    String ofDocument = data("{commits(docID:'" + ROME + "',fieldName:'_C'){cid}}");
    assertThat(ofDocument).contains("bafy");
    assertThat(data("{commits(docID:'" + ROME + "',fieldName:null){cid}}")).isEqualTo(ofDocument);
    assertThat(data("{commits(docID:'" + ROME + "',fieldName:''){cid}}")).isEqualTo(ofDocument);
    assertThat(refusal("{commits(depth:-1){cid}}")).contains("depth must not be negative");
  }

  @Test
  void givenAVariableWithoutAValue_whenItIsAMemberOfAnInput_thenTheMemberIsNotThere()
      throws Exception {

    assertThat(data("query Q($v: Int) {A(filter:{n:{_eq:$v}}){k}}", "{\"v\":null}"))
        .isEqualTo("{'A':[]}");
    assertThat(data("mutation Q($v: Int) {create_A(input:{n:5, d:$v}){d}}", "{}"))
        .isEqualTo("{'create_A':[{'d':5}]}");
    assertThat(data("mutation Q($v: Int = 7) {create_A(input:{n:6, d:$v}){d}}", "{\"v\":null}"))
        .isEqualTo("{'create_A':[{'d':null}]}");
  }

  @Test
  void givenAVariableOfAnyKind_whenATextIsWanted_thenItIsRejected() throws Exception {
    String create = "mutation Q($v: String) {create_B(input:{t:$v}){t}}";
    for (String value : List.of("[1000000,{\"b\":null}]", "0.0001234")) {
      String body = "{\"query\":\"" + create + "\",\"variables\":{\"v\":" + value + "}}";
      assertThat(sendRequest(node, "POST", "/api/v0/graphql", body).body())
          .contains("Expected type \\\"String\\\"");
    }
  }

  @Test
  void givenLettersOfSeveralBytes_whenTheTextIsInvalid_thenColumnsCountBytes() throws Exception {
    assertThat(refusal("{B(filter:{t:{_eq:'ü'}) {m}}"))
        .contains("(1:24) Expected Name, found )", "\\n                          ^\\n");
  }

  @Test
  void whenADeletedDocumentIsPatched_thenItsBodyIsReadFirst() throws Exception {
    data("mutation{delete_B(docID:'" + ROME + "'){m}}");
    String path = "/api/v0/collections/B/" + ROME;
    assertThat(sendRequest(node, "PATCH", path, "{\"m\":").body()).doesNotContain("deleted");
    assertThat(sendRequest(node, "PATCH", path, "{\"m\":3}").body())
        .contains("a document with the given ID has been deleted");
  }

  @Test
  void givenAverages_whenExplained_thenTheirCountsAndSumsComeBeforeAllElse() throws Exception {
    assertThat(
            data(
                "query @explain(type:debug){B{a:_avg(as:{field:n})b:_max(as:{field:n})"
                    + "c:_avg(as:{field:n,limit:2})d:_avg(as:{field:k})}}"))
        .contains(
            "{'averageNode':{'maxNode':{'averageNode':{'averageNode':{'countNode':{'sumNode':"
                + "{'countNode':{'sumNode':{'selectNode':");
    assertThat(
            data(
                "query @explain{A{a:_avg(l:{filter:{_gt:1}})s:_sum(l:{filter:{_gt:1,_ne:null}})}}"))
        .contains("{'averageNode':{'sumNode':{'countNode':{'selectNode':");
    assertThat(data("query @explain(type:execute){B{a:_avg(as:{field:n})b:_max(as:{field:n})}}"))
        .contains(
            "{'averageNode':{'iterations':3,'maxNode':{'countNode':{'iterations':3,'sumNode'");
  }

  @Test
  void
      givenAChangeThatAnswersCommits_whenQueried_thenItsOwnIsTheOnlyOneOfAnUpdateAndTheFirstOfADelete()
          throws Exception {
    data("mutation{update_A(filter:{n:{_eq:1}},input:{k:5}){n}}");
    String version = "{_version{height}}}";
    assertThat(data("mutation{update_A(filter:{n:{_eq:1}},input:{k:6})" + version))
        .isEqualTo("{'update_A':[{'_version':[{'height':3}]}]}");
    assertThat(data("mutation{upsert_A(filter:{n:{_eq:1}},create:{n:9},update:{k:7})" + version))
        .isEqualTo("{'upsert_A':[{'_version':[{'height':4}]}]}");
    assertThat(data("mutation{delete_A(filter:{n:{_eq:1}}){_version{height}v:_version{height}}}"))
        .isEqualTo(
            "{'delete_A':[{'_version':[{'height':5},{'height':4},{'height':3},{'height':2},{'height':1}],"
                + "'v':[{'height':5},{'height':4},{'height':3},{'height':2},{'height':1}]}]}");
    assertThat(data("{A(filter:{n:{_eq:1}},showDeleted:true){_count(_version:{})}}"))
        .isEqualTo("{'A':[{'_count':5}]}");
  }

  @Test
  void givenAFilterThroughARelation_whenExplained_thenItsJoinComesBeforeThoseOfAggregates()
      throws Exception {
    assertThat(
            data(
                "query @explain(type:debug){A(filter:{b:{m:{_ne:9}}})"
                    + "{b_id b{m as{n}}x:_count(l:{})}}"))
        .contains("'typeJoinOne'");
    String joins =
        data("query @explain{B(filter:{as:{n:{_ne:9}}}){x:_max(as:{field:n,limit:1}) m}}");
    assertThat(joins.indexOf("limitNode")).isGreaterThan(joins.indexOf("typeIndexJoin"));
    assertThat(joins.substring(joins.lastIndexOf("'typeIndexJoin'"))).contains("limitNode");
    assertThat(data("query @explain{A(groupBy:[b]){b_id _group(groupBy:[k]){k}}}"))
        .contains("'groupBy':['k','b_id']")
        .contains("'groupByFields':['b_id']");
  }

  @Test
  void givenARelatedDocumentThatIsNotThere_whenTheFilterHoldsForNothing_thenExplainedRowsMatch()
      throws Exception {
    data("mutation{create_A(input:{n:9}){n}}");
    assertThat(data("{A(filter:{b:{m:{_ne:1}},n:{_in:[1,9]}}){n}}")).isEqualTo("{'A':[{'n':9}]}");
    assertThat(data("query @explain(type:execute){A(filter:{b:{m:{_ne:1}},n:{_in:[1,9]}}){n}}"))
        .contains("'filterMatches':1,");
    assertThat(data("query @explain(type:execute){A(filter:{b:{m:{_eq:1}},n:{_eq:9}}){n}}"))
        .contains("'filterMatches':0,");
  }

  @Test
  void givenAnExplanationOfNoKnownType_whenQueried_thenItIsRefused() throws Exception {
    for (String type : List.of("null", "$v")) {
      String variable = type.equals("null") ? "" : "($v:ExplainType)";
      assertThat(refusal("query" + variable + "@explain(type:" + type + "){A{n}}"))
          .contains("invalid / unknown explain type");
    }
  }

  @Test
  void givenDirectives_whenIntrospected_thenTheStandardOnesFollowThoseOfTheReference()
      throws Exception {
    String names = data("{__schema{directives{name}}}").replaceAll("[^a-z_,]|name", "");
    assertThat(names)
        .endsWith(
            "crdt,default,explain,policy,index,primary,relation,materialized,branchable,"
                + "embedding,constraints,include,skip,deprecated");
  }

  @Test
  void givenAnIndexThatIsRead_whenRowsAreListedGroupedOrAdded_thenItsOrderShows() throws Exception {
    String sdl =
        "type L {n: Int l: [Int] @index d: [Int] @index(direction: DESC) s: String @index}";
    assertThat(sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
    data(
        "mutation{create_L(input:[{n:1,l:[1,2],d:[1],s:'x'},{n:2,l:[2,3],d:[2,5],s:'x'},"
            + "{n:3,l:[0,5],d:[3],s:'y'},{n:4,l:[5],s:'x'},{n:5,l:[9,1],s:'y'}]){n}}");
    assertThat(data("{L(filter:{l:{_any:{_ge:1,_le:4}}}){n}}"))
        .isEqualTo("{'L':[{'n':1},{'n':5},{'n':2}]}".replace("{'n':1},{'n':5}", ones()));
    assertThat(data("{L(filter:{l:{_any:{_in:[9,0,3]}}}){n}}"))
        .isEqualTo("{'L':[{'n':5},{'n':3},{'n':2}]}");
    assertThat(data("{L(filter:{l:{_all:{_gt:1}}}){n}}")).isEqualTo("{'L':[{'n':2},{'n':4}]}");
    assertThat(data("{L(filter:{d:{_any:{_gt:0}}}){n}}"))
        .isEqualTo("{'L':[{'n':2},{'n':3},{'n':1}]}");
    String all = data("{L{n}}");
    assertThat(data("{L(filter:{l:{_none:{_eq:7}}}){n}}")).isEqualTo(all);
    // An order that an index has in reverse is read backwards, also in groups and before a limit.
    String members = data("{L(filter:{s:{_eq:'x'}}){n}}");
    String backwards = data("{L(groupBy:[s],order:{s:DESC}){s _group{n}}}");
    assertThat(numbers(backwards.substring(backwards.indexOf("'y'"))))
        .isEqualTo(new StringBuilder(numbers(members)).reverse().toString());
    String last = numbers(members).substring(2);
    assertThat(data("{_sum(L:{field:n,order:{s:DESC},limit:3})}"))
        .isEqualTo("{'_sum':" + (3 + 5 + Integer.parseInt(last)) + "}");
  }

  private static String numbers(String text) {
    return text.replaceAll("[^0-9]", "");
  }

  /** Returns the two lists that contain 1, ordered by DocID. */
  private String ones() throws Exception {
    String both = data("{L(filter:{n:{_in:[1,5]}}){n}}");
    return both.substring("{'L':[".length(), both.length() - "]}".length());
  }

  @Test
  void givenAnOrderThatNamesNothing_whenExplained_thenItIsAStepOfItsOwn() throws Exception {
    for (String order : List.of("{}", "[]", "[{}]", "{n:null}")) {
      assertThat(data("query @explain{A(order:" + order + "){n}}"))
          .contains("{'orderNode':{'orderings':[],'selectNode':");
      assertThat(data("query @explain(type:execute){A(order:" + order + "){n}}"))
          .contains("{'orderNode':{'iterations':5,");
    }
    assertThat(data("query @explain{A(order:null){n}}")).doesNotContain("orderNode");
    assertThat(data("query @explain{A(groupBy:[n]){_group(order:{}){k}}}"))
        .contains("'orderBy':[]}");
  }

  @Test
  void givenNullInsteadOfOperators_whenExplained_thenItStandsAsItWasWritten() throws Exception {
    assertThat(data("query @explain{A(filter:{n:null}){n}}")).contains("'filter':{'n':null}");
    assertThat(data("query @explain{A(filter:{n:{_eq:null}}){n}}"))
        .contains("'filter':{'n':{'_eq':null}}");
    assertThat(data("{A(filter:{d:null}){n}}")).isEqualTo("{'A':[]}");
  }

  @Test
  void givenAnUnknownTypeInsideAnother_whenAVariableHasIt_thenThreeTextsSaySo() throws Exception {
    assertThat(refusal("query($i:[Nope!]!){A(docID:$i){n}}"))
        .contains("Variable \\\"$i\\\" cannot be non-input type \\\"[Nope!]!\\\".")
        .contains("Unknown type \\\"Nope\\\".")
        .contains("of type \\\"[]!\\\" used in position expecting type \\\"[String!]\\\".");
    assertThat(refusal("query($i:Nope){A(docID:$i){n}}")).doesNotContain("non-input", "position");
    assertThat(refusal("{A{n}}{B{m}}")).contains("There can only be one operation named \\\"\\\".");
  }

  @Test
  void givenAListAsVariable_whenAnElementDoesNotFit_thenItsPlaceIsNamed() throws Exception {
    String body =
        "{\"query\":\"mutation($l:[Int]){create_A(input:{l:$l}){n}}\","
            + "\"variables\":{\"l\":[1,2,\"x\"]}}";
    assertThat(sendRequest(node, "POST", "/api/v0/graphql", body).body())
        .contains("In element #3: ");
    assertThat(refusal("mutation{create_A(input:{l:[1,2,'x']}){n}}")).contains("In element #1: ");
  }

  @Test
  void givenSeveralSelectionsOfAGroup_whenExplained_thenEachButTheFirstReadsAgain()
      throws Exception {
    assertThat(data("query @explain{commits(groupBy:[height]){_group{cid} _count(field:links)}}"))
        .contains("'countNode':{'groupNode':{'childSelects':[{'collectionName':'',")
        .contains("'groupByFields':['height'],'selectNode':{'dagScanNode':{'cid':null,")
        .endsWith("'sources':[{'fieldName':'links','filter':null}]}}}]}}");
    assertThat(data("query @explain(type:debug){commits(groupBy:[height]){height}}"))
        .contains("{'groupNode':{'selectNode':{'pipeNode':{'dagScanNode':{}}}}}");
    assertThat(
            data(
                "query @explain(type:execute)"
                    + "{commits(groupBy:[height]){_group{cid} more:_group{cid}}}"))
        .contains("'childSelections':2,'groups':1,")
        .contains("{'dagScanNode':{'iterations':34},'filterMatches':60,'iterations':62}");
    assertThat(
            data(
                "query @explain(type:execute){A(groupBy:[s],filter:{b:{m:{_gt:1}}})"
                    + "{s _group{n} more:_group{k}}}"))
        .contains("'filterMatches':4,'iterations':6,'typeIndexJoin':{'iterations':8,")
        .contains("'fieldFetches':20,'indexFetches':0,'iterations':8}");
  }

  @Test
  void givenAnIndexedFieldInsideConditions_whenAllMustHold_thenItsIndexGivesTheOrder()
      throws Exception {
    assertThat(
            sendRequest(node, "POST", "/api/v0/schema", "type X {n: Int @index k: Int}")
                .statusCode())
        .isEqualTo(200);
    data("mutation{create_X(input:[{n:3,k:1},{n:1,k:2},{n:4,k:3},{n:2,k:4},{n:5,k:5}]){n}}");
    String inOrder = "{'X':[{'n':1},{'n':2},{'n':3},{'n':4},{'n':5}]}";
    for (String filter :
        List.of(
            "{_and:[{k:{_ge:1}},{n:{_ge:0}}]}",
            "{k:{_ge:1},_and:[{n:{_ge:0}}]}",
            "{_and:[{_and:[{n:{_ge:0}}]},{k:{_ge:1}}]}")) {
      assertThat(data("{X(filter:" + filter + "){n}}")).as(filter).isEqualTo(inOrder);
    }
  }

  /** The index is read backwards, which also reverses the order of equal entries. */
  @Test
  void givenAnIndex_whenFilteredAndSortedAgainstIt_thenTiesComeBackwards() throws Exception {
    assertThat(
            sendRequest(node, "POST", "/api/v0/schema", "type X {n: Int g: Int @index}")
                .statusCode())
        .isEqualTo(200);
    data("mutation{create_X(input:[{n:1,g:3},{n:2,g:1},{n:3,g:1},{n:4,g:3},{n:5}]){n}}");
    assertThat(data("{X(filter:{g:{_gt:0}},order:{g:ASC}){n}}"))
        .isEqualTo("{'X':[{'n':3},{'n':2},{'n':1},{'n':4}]}");
    assertThat(data("{X(filter:{g:{_gt:0}},order:{g:DESC}){n}}"))
        .isEqualTo("{'X':[{'n':4},{'n':1},{'n':2},{'n':3}]}");
    assertThat(data("{X(filter:{g:{_gt:0}},groupBy:[g],order:{g:DESC}){_group{n}}}"))
        .isEqualTo("{'X':[{'_group':[{'n':4},{'n':1}]},{'_group':[{'n':2},{'n':3}]}]}");
    assertThat(data("{X(filter:{g:{_nin:[]}}){n}}"))
        .isEqualTo("{'X':[{'n':1},{'n':4},{'n':3},{'n':5},{'n':2}]}");
    assertThat(data("{_avg(X:{field:g,limit:1}) _sum(X:{field:g,limit:1})}"))
        .isEqualTo("{'_avg':3,'_sum':3}");
  }

  @Test
  void givenAFilterThatUnsetValuesPass_whenNothingIsRelated_thenItHolds() throws Exception {
    data("mutation{create_A(input:{n:5}){n}}");
    assertThat(data("{_count(A:{filter:{b:{m:{_ne:99}}}})}")).isEqualTo("{'_count':5}");
    assertThat(data("{A(filter:{b:null}){n}}")).isEqualTo("{'A':[{'n':5}]}");
  }

  @Test
  void givenEmptyConditions_whenExplainedBesideWhatIsJoinedOrComputed_thenTheyAreGone()
      throws Exception {
    assertThat(data("query @explain {A(filter:{_or:[]}){n c:_count(l:{})}}"))
        .contains("'collectionName':'A','filter':{},");
  }

  @Test
  void givenGroupsInsideGroups_whenExecuted_thenEverySelectionReadsToTheEnd() throws Exception {
    assertThat(
            data(
                "query @explain(type:execute) {A(groupBy:[k]){k _group(groupBy:[s]){s"
                    + " _group{n}}}}"))
        .contains("'filterMatches':4,'iterations':5,", "'indexFetches':0,'iterations':7}");
  }

  @Test
  void givenADeletedDocument_whenAJoinThatShowsItIsExecuted_thenItIsReadToo() throws Exception {
    data("mutation{delete_A(filter:{n:{_eq:2}}){n}}");
    assertThat(data("query @explain(type:execute) {B(showDeleted:true){m as{n}}}"))
        .contains("'subTypeScanNode':{'docFetches':8,");
    assertThat(data("query @explain(type:execute) {B{m as{n}}}"))
        .contains("'subTypeScanNode':{'docFetches':6,");
  }

  @Test
  void givenNamedDocuments_whenAnIndexIsQueriedToo_thenItGivesTheirOrder() throws Exception {
    assertThat(
            sendRequest(node, "POST", "/api/v0/schema", "type X {n: Int g: Int @index}")
                .statusCode())
        .isEqualTo(200);
    String made =
        data("mutation{create_X(input:[{n:1,g:3},{n:2,g:1},{n:3,g:1},{n:4,g:3}]){_docID}}");
    String docIds =
        made.substring(made.indexOf('['), made.length() - 1).replaceAll("[{}]|'_docID':", "");
    assertThat(data("{X(docID:" + docIds + "){n}}"))
        .isEqualTo("{'X':[{'n':1},{'n':4},{'n':3},{'n':2}]}");
    assertThat(data("{X(docID:" + docIds + ",filter:{g:{_gt:0}}){n}}"))
        .isEqualTo("{'X':[{'n':3},{'n':2},{'n':1},{'n':4}]}");
    assertThat(data("{X(docID:" + docIds + ",order:{g:DESC}){n}}"))
        .isEqualTo("{'X':[{'n':4},{'n':1},{'n':2},{'n':3}]}");
  }

  @Test
  void givenAListThatBeginsWithNull_whenFilteredByIt_thenNoIndexGivesTheOrder() throws Exception {
    assertThat(
            sendRequest(node, "POST", "/api/v0/schema", "type X {n: Int g: Int @index}")
                .statusCode())
        .isEqualTo(200);
    data("mutation{create_X(input:[{n:1,g:3},{n:2,g:1},{n:3,g:1},{n:4,g:3},{n:5}]){n}}");
    assertThat(data("{X(filter:{g:{_in:[null,3,1]}}){n}}"))
        .isEqualTo("{'X':[{'n':1},{'n':4},{'n':3},{'n':5},{'n':2}]}");
    assertThat(data("{X(filter:{g:{_in:[3,null,1]}}){n}}"))
        .isEqualTo("{'X':[{'n':1},{'n':4},{'n':5},{'n':3},{'n':2}]}");
    assertThat(data("{X(filter:{g:{_nin:[null]}}){n}}"))
        .isEqualTo("{'X':[{'n':1},{'n':4},{'n':3},{'n':2}]}");
  }

  @Test
  void givenAnOperandOfAKindThatCannotBe_whenNothingIsTested_thenItIsNotRefused() throws Exception {
    assertThat(
            sendRequest(
                    node, "POST", "/api/v0/schema", "type J {n: Int j: JSON ks: [K]} type K {j: J}")
                .statusCode())
        .isEqualTo(200);
    for (String operand : List.of("_lt:'5'", "_like:5", "_in:5")) {
      assertThat(data("{J(filter:{j:{x:{" + operand + "}}}){n}}")).isEqualTo("{'J':[]}");
    }
    data("mutation{create_J(input:{j:{x:1}}){n}}");
    String fault = "unexpected type. Property: condition, Actual: ";
    assertThat(refusal("{J(filter:{j:{x:{_lt:'5'}}}){n}}")).contains(fault + "string");
    assertThat(refusal("{J(filter:{j:{x:{_like:5}}}){n}}")).contains(fault + "int32");
    assertThat(refusal("{J(filter:{j:{x:{_in:5}}}){n}}")).contains(fault + "int32");
    assertThat(refusal("{J(filter:{_alias:{m:{_lt:'5'}}}){m:n}}")).contains(fault + "string");
  }

  @Test
  void givenATextBeforeADefinition_whenParsed_thenWhatFollowsIsRefused() throws Exception {
    assertThat(refusal("'a' {A{n}}")).contains("(1:5) Unexpected {");
    assertThat(refusal("'a' A")).contains("(1:5) Unexpected Name \\\"A\\\"");
    assertThat(refusal("'a' query{A{n}}")).contains("(1:1) Expected Name, found String \\\"a\\\"");
    assertThat(refusal("'a' fragment X on A{n}"))
        .contains("(1:1) Expected \\\"fragment\\\", found");
  }
}
