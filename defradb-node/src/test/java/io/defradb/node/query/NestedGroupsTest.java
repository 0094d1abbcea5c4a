package io.defradb.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nested groups in the reference's order. */
class NestedGroupsTest {
  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    TestNodes.sendRequest(node, "POST", "/api/v0/schema", "type N {a: Int b: Int d: Int}");
    answer(
        "mutation{create_N(input:[{a:1,b:3,d:0},{a:2,b:1,d:1},{a:1,b:2,d:2},{a:3,b:1,d:3},"
            + "{a:2,b:3,d:4},{a:3,b:2,d:5}]){d}}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String answer(String request) throws Exception {
    return TestNodes.graphql(node, request).replace("\"", "").strip();
  }

  @Test
  void
      givenGroupsInsideThatAreSorted_whenQueried_thenTheOuterGroupsKeepTheOrderOfTheirFirstMembers()
          throws Exception {
    assertThat(answer("{N(groupBy:[a]){a _group(groupBy:[b],order:{b:DESC}){b}}}"))
        .isEqualTo(
            "{data:{N:[{_group:[{b:3},{b:2}],a:1},{_group:[{b:2},{b:1}],a:3},"
                + "{_group:[{b:3},{b:1}],a:2}]}}");
    assertThat(
            answer(
                "{N(groupBy:[a]){a _group(groupBy:[b]){b _group(order:{d:DESC}){d}}"
                    + " m:_avg(_group:{field:d})}}"))
        .isEqualTo(
            "{data:{N:[{_group:[{_group:[{d:2}],b:2},{_group:[{d:0}],b:3}],a:1,m:1},"
                + "{_group:[{_group:[{d:5}],b:2},{_group:[{d:3}],b:1}],a:3,m:4},"
                + "{_group:[{_group:[{d:4}],b:3},{_group:[{d:1}],b:1}],a:2,m:2.5}]}}");
  }

  @Test
  void givenAFilterInside_whenQueried_thenGroupsOfWhatPassesAreThere() throws Exception {
    assertThat(answer("{N(groupBy:[a]){a _group(groupBy:[b],filter:{b:{_lt:3}}){b}}}"))
        .isEqualTo(
            "{data:{N:[{_group:[{b:2}],a:1},{_group:[{b:2},{b:1}],a:3},{_group:[{b:1}],a:2}]}}");
  }

  /**
   * Every level uses the one below twice. If each use were planned again, 60 levels would never
   * end.
   */
  @Test
  void givenAggregatesOfAggregatesAtEveryLevel_whenQueried_thenTheAnswerComesAtOnce() {
    var request = new StringBuilder("{N(groupBy:[a]){a");
    for (int i = 0; i < 60; i++) {
      request.append(" _sum(_group:{field:").append(i == 59 ? "_count" : "_sum");
      request.append("}) _group(groupBy:[a]){a");
    }
    request.append(" _count(_group:{})").append("}".repeat(62));
    assertThat(
            Assertions.assertTimeoutPreemptively(
                Duration.ofSeconds(30), () -> answer(request.toString())))
        .startsWith("{data:{N:[{_group:[{_group:[{_group:")
        .endsWith("_sum:2,a:2}]}}");
  }
}
