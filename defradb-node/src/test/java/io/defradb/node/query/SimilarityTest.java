package io.defradb.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code _similarity} with filters, orders, limits and groups, with the reference's results. */
class SimilarityTest {
  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    TestNodes.sendRequest(
        node, "POST", "/api/v0/schema", "type S {n: Int v: [Float!] w: [Int!] k: Int}");
    answer(
        "mutation{create_S(input:[{n:1,v:[1,2],w:[1,2],k:1},{n:2,v:[2,2],w:[1,2,3],k:1},"
            + "{n:3,v:[0,1],w:[1],k:2},{n:4,k:2},{n:5,v:[3,3],w:[5,5],k:2}]){n}}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String answer(String request) throws Exception {
    return TestNodes.graphql(node, request).replace("\"", "").strip();
  }

  @Test
  void givenAVectorOfAnotherLength_whenALimitLeavesItOut_thenItIsRefusedAnyway() throws Exception {
    String refused =
        "{errors:[{message:source and vector must be of the same length. Source: 1, Vector: 2}],"
            + "data:null}";
    String field = "{n s:_similarity(w:{vector:[1,2]})}}";
    assertThat(answer("{S(order:{n:ASC},limit:1)" + field)).isEqualTo(refused);
    assertThat(answer("{S(offset:3)" + field)).isEqualTo(refused);
    assertThat(answer("{S(filter:{_alias:{s:{_gt:4}},n:{_in:[1,5]}})" + field))
        .isEqualTo("{data:{S:[{n:1,s:5},{n:5,s:15}]}}");
    assertThat(answer("query @explain(type:execute) {S(limit:1)" + field))
        .contains("Source: 1, Vector: 2", "executionSuccess:false");
  }

  @Test
  void givenAnIndex_whenItHasTheOrder_thenWhatALimitLeavesOutIsNotCompared() throws Exception {
    TestNodes.sendRequest(node, "POST", "/api/v0/schema", "type X {n: Int @index v: [Float!]}");
    answer("mutation{create_X(input:[{n:1,v:[1,2]},{n:2,v:[1]},{n:3,v:[1,2,3]}]){n}}");
    String field = "{n s:_similarity(v:{vector:[1,2]})}}";
    assertThat(answer("{X(order:{n:ASC},limit:1)" + field)).isEqualTo("{data:{X:[{n:1,s:5}]}}");
    assertThat(answer("{X(filter:{n:{_gt:0}},limit:1)" + field))
        .isEqualTo("{data:{X:[{n:1,s:5}]}}");
    assertThat(answer("{X(order:{n:DESC},limit:1)" + field)).contains("Source: 3, Vector: 2");
    assertThat(answer("{X(filter:{n:{_ge:2}},order:{_alias:{s:ASC}})" + field))
        .contains("Source: 1, Vector: 2");
    assertThat(answer("{X(limit:1)" + field)).contains("Source: 3, Vector: 2");
  }

  @Test
  void givenSeveralVectors_whenCompared_thenTheyAreRejected() throws Exception {
    assertThat(answer("{S(filter:{n:{_eq:1}}){s:_similarity(v:{vector:[1,2]},w:{vector:[1,1]})}}"))
        .contains("_similarity compares one field");
  }

  @Test
  void givenGroups_whenFilteredBySimilarity_thenDocumentsAreLeftOutBeforeTheyAreGrouped()
      throws Exception {
    assertThat(
            answer(
                "{S(groupBy:[k],filter:{_alias:{s:{_lt:6}}}){k s:_similarity(v:{vector:[1,2]})}}"))
        .isEqualTo("{data:{S:[{k:2,s:2},{k:1,s:5}]}}");
  }

  @Test
  void givenASimilarity_whenExplained_thenItsVectorAndWhatItLeavesOutShow() throws Exception {
    String query =
        "{S(filter:{_alias:{s:{_gt:4}}},order:{_alias:{s:DESC}}){s:_similarity(v:{vector:[1.5,2]})}}";
    assertThat(answer("query @explain " + query))
        .contains("fields:[_similarity]", "sources:{target:v,vector:[1.5,2]}");
    assertThat(answer("query @explain(type:execute) " + query))
        .contains("orderNode:{iterations:4,similarityNode:{iterations:6,");
  }
}
