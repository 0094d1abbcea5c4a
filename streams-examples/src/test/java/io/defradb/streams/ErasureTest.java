package io.defradb.streams;

import static io.defradb.streams.fixture.Events.event;
import static io.defradb.streams.fixture.Events.json;
import static io.defradb.streams.fixture.Events.key;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.dag.CommitCheck;
import io.defradb.streams.conflict.ConflictAudit;
import io.defradb.streams.enrich.Enrichment;
import io.defradb.streams.evolve.Materialisation;
import io.defradb.streams.fixture.Author;
import io.defradb.streams.fixture.Author.Commit;
import io.defradb.streams.fixture.Pipe;
import io.defradb.streams.fleet.FleetTotals;
import io.defradb.streams.latest.LatestState;
import io.defradb.streams.verify.CommitVerifier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.streams.Topology;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Erased documents leave the state stores and the results of all examples. */
class ErasureTest {
  private static final Author ANN = new Author(1);
  private static final JsonNode ERASING_COMMIT =
      json("{'op':'d','docID':'a','cid':'x','height':0,'heads':[],'block':'','fields':[]}");
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"latest,false", "latest,true", "rows,false", "totals,false", "enrichment,false"})
  void givenAnErasedDocument_whenAnotherHubRepeatsIt_thenItsValueIsNowhere(
      String example, boolean isCompacted) {
    Topology topology =
        switch (example) {
          case "latest" -> LatestState.topology("in", "out");
          case "rows" -> Materialisation.topology("in", "out", List.of());
          case "totals" -> FleetTotals.topology("in", "out", "name", List.of());
          default ->
              Enrichment.topology("in", "reference", "out", "customer", Map.of("name", "name"));
        };
    try (var pipe = new Pipe(topology, folder)) {
      pipe.send("in", key("a"), event("c", 5, "{'name':'secret'}"));
      String resultKey = pipe.table("out").keySet().iterator().next();
      assertThat(pipe.state()).contains("secret");

      erase(pipe, isCompacted ? null : event("other", "d", 1, 1, "v1", "null"));
      pipe.send(
          "in", key("a"), event("hub", "c", 9, 9, "v1", "{'name':'secret'}"), "defradb.group", "");

      assertThat(pipe.state()).doesNotContain("secret");
      assertThat(pipe.table("out")).hasSize(1).containsEntry(resultKey, null);
    }
  }

  @Test
  void givenAConflict_whenItsDocumentIsErased_thenRegistersAndResultAreRemoved() {
    try (var pipe =
        new Pipe(ConflictAudit.topology("in", "out", "pairs", Duration.ofHours(1)), folder)) {
      Commit first = ANN.create("a", "one");
      List<Commit> commits = List.of(first, ANN.update("two", first), ANN.update("three", first));
      commits.forEach(commit -> pipe.send("in", commit.key(), commit.row()));
      assertThat(pipe.state()).contains("a/name");

      erase(pipe, ERASING_COMMIT);
      commits.forEach(commit -> pipe.send("in", commit.key(), commit.row()));

      assertThat(pipe.state()).doesNotContain("a/name", "bafy");
      assertThat(pipe.table("out")).containsEntry("a", null);
    }
  }

  @Test
  void givenAGapInAnErasedHistory_whenVerified_thenOnlyAForgeryRaisesAnAlarm() {
    try (var pipe =
        new Pipe(
            CommitVerifier.topology(
                "in", "out", new CommitCheck(true, Set.of(ANN.did())), Duration.ofSeconds(1)),
            folder)) {
      pipe.send("in", key("a"), ANN.update("two", ANN.create("a", "one")).row());
      erase(pipe, ERASING_COMMIT);
      erase(pipe, null);
      pipe.pass(Duration.ofMinutes(1));
      assertThat(pipe.values("out")).isEmpty();

      erase(pipe, new Author(2).create("a", "one").row());
      assertThat(pipe.values("out")).hasSize(1);
    }
  }

  private static void erase(Pipe pipe, JsonNode value) {
    pipe.send("in", key("a"), value, "defradb.erased", "true");
  }
}
