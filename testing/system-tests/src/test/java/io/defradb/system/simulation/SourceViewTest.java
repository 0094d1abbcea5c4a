package io.defradb.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.client.NodeClient;
import io.defradb.connect.source.settings.SourceSettings;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Documents enter and leave a copy because the connector's filter or identity has changed. */
@Tag("slow")
class SourceViewTest extends SourceOnNode {
  private static final String BELOW_10 = "{\"$T\": {\"n\": {\"_lt\": 10}}}";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenDocumentsThatLeftTheFilterUnseen_whenASnapshotRepeats_thenTheyGetDeletesWithoutValues(
      boolean isReset) {
    publish("n: Int", "snapshot.mode=always;collection.filter=" + BELOW_10, 1, 2, 3);
    awaitPublication();
    request("mutation { update_$T(filter: {n: {_lt: 3}}, input: {n: 77}) { n } }");
    String docId = request("{ $T(filter: {n: {_eq: 77}}, limit: 1) { _docID } }").split("'", -1)[3];
    request("mutation { delete_$T(docID: \"" + docId + "\") { n } }");

    source.alterOffsets(isReset ? Map.of() : source.offsets());

    awaitColumn("n", "3");
    assertThat(source.committed()).noneMatch(it -> String.valueOf(it.value()).contains("n=77}"));
  }

  @Test
  void givenAnotherFilter_thenTheCopyGainsAndLosesDocumentsOnce() {
    publish("n: Int", "collection.filter=" + BELOW_10, 1, 2, 3);
    create(20);
    request("mutation { delete_$T(filter: {n: {_eq: 2}}) { n } }");

    filter("{\"$T\": {\"n\": {\"_gt\": 2}}}");
    turnUntil(() -> copy().ends().size() == 1);
    assertThat(copy().column("n")).containsExactly("20", "3");

    filter("{ \"$T\":{\"n\":{\"_gt\":2}} }");
    create(4);
    awaitColumn("n", "20", "3", "4");
    assertThat(copy().ends()).hasSize(1);

    filter("");
    awaitColumn("n", "1", "20", "3", "4");
  }

  @Test
  void givenSettingsWithoutSnapshots_whenTheFilterChanges_thenItWarnsUntilASnapshotIsAllowed() {
    publish("n: Int", "", 1, 20);
    source.reconfigure(Map.of("snapshot.mode", "no_data"));

    filter(BELOW_10);
    create(2);
    awaitColumn("n", "1", "2", "20");
    awaitWarning("filter or the identity");

    source.reconfigure(Map.of("snapshot.mode", "initial"));
    awaitColumn("n", "1", "2");
  }

  @Test
  void givenASnapshotFilter_whenASnapshotRepeats_thenOnlyDeletedDocumentsOutsideItAreRemoved() {
    publish("n: Int", "snapshot.mode=always;snapshot.filter=" + BELOW_10, 1);
    create(20);
    create(30);
    awaitColumn("n", "1", "20", "30");
    request("mutation { delete_$T(filter: {n: {_eq: 30}}) { n } }");

    source.kill();

    turnUntil(() -> !copy().ends().isEmpty());
    assertThat(copy().column("n")).containsExactly("1", "20");
    awaitWarning("outside snapshot.filter");
  }

  @ParameterizedTest
  @CsvSource({
    "message.key.columns=$T:n, collection.filter, {\"$T\": {\"n\": {\"_gt\": 5}}}, keys are unknown",
    "'', field.exclude.list, text, field lists or masks",
    "'', topic.delimiter, -, its topic",
    "'', document.exclude.list, bae-1f0d7a52-3c4e-5b6a-9d8e-0123456789ab, now leaves out"
  })
  void givenAChangedSettingThatEventsCannotFollow_thenTheTaskWarns(
      String more, String key, String value, String warning) {
    publish("n: Int text: String", more, 1);

    source.reconfigure(Map.of(key, value.replace("$T", name)));

    awaitWarning(warning);
  }

  @Test
  void givenAnExcludedFieldOfAnotherCollection_whenThisCollectionGetsIt_thenNothingWarns() {
    publish("n: Int", "", 1);

    source.reconfigure(Map.of("field.exclude.list", "wage"));
    create(2);
    awaitColumn("n", "1", "2");
    addSchema("extend type $T { wage: Int }");
    source.kill();
    create(3);
    awaitColumn("n", "1", "2", "3");

    assertThat(hasWarned("field lists or masks")).isFalse();
  }

  @Test
  void givenAProtectedCollection_whenRightsOrTheIdentityChangeUnseen_thenTheCopyFollows()
      throws InterruptedException {
    String key = "11".repeat(32);
    NodeClient owner =
        SourceSettings.of(settings("topic.prefix=p;defradb.identity.key=" + key))
            .node()
            .client(Clock.systemUTC());
    String policy =
        """
        name: books
        resources:
          book:
            permissions: {read: {expr: owner + reader}, update: {expr: owner}, delete: {expr: owner}}
            relations: {owner: {types: [actor]}, reader: {types: [actor]}}
        """;
    String id = owner.call("POST", "/acp/document/policy", utf8(policy)).path("PolicyID").asText();
    addSchema("type $T @policy(id: \"" + id + "\", resource: \"book\") { n: Int }");
    List<String> docIds =
        owner
            .graphql(
                "mutation { create_" + name + "(input: [{n: 1}, {n: 2}]) { _docID } }", Map.of())
            .findValuesAsText("_docID");
    byte[] toEveryone =
        utf8(
            "{\"CollectionName\":\"%s\",\"DocID\":\"%s\",\"Relation\":\"reader\",\"TargetActor\":\"*\"}"
                .formatted(name, docIds.get(0)));
    owner.call("POST", "/acp/document/relationship", toEveryone);
    startSource("snapshot.mode=always");
    turnUntil(() -> copy().column("n").size() == 1);

    owner.call("DELETE", "/acp/document/relationship", toEveryone);
    source.kill();
    awaitColumn("n");
    assertThat(source.committed()).noneMatch(it -> it.toString().contains(docIds.get(1)));

    source.reconfigure(Map.of("snapshot.mode", "initial", "defradb.identity.key", key));
    awaitColumn("n", "1", "2");
    awaitWarning("another identity");

    source.reconfigure(Map.of("output.format", "commit"));
    awaitWarning("no records for grants");
  }

  @Test
  void givenFilteredCommits_thenTheTaskWarnsAndSendsThem() {
    addSchema("type $T { n: Int }");
    create(1);

    startSource("output.format=commit;collection.filter=" + BELOW_10);

    awaitWarning("gets no delete");
    turnUntil(() -> !source.committed().isEmpty());
  }

  @Test
  void givenOffsetsOfAnEarlierRelease_thenTheTaskWarnsOfTheirFilterAndTakesNoSnapshot() {
    publish("n: Int", "collection.filter=" + BELOW_10, 1);
    awaitPublication();
    Map<Map<String, ?>, Map<String, ?>> earlier = new HashMap<>(source.offsets());
    earlier.replaceAll((partition, offset) -> {
      Map<String, ?> reduced = new HashMap<>(offset);
      reduced.keySet().removeAll(List.of("view", "revision"));
      return reduced;
    });
    assertThat(hasWarned("former filter")).isFalse();

    source.alterOffsets(earlier);

    awaitWarning("former filter");
    create(2);
    awaitColumn("n", "1", "2");
    assertThat(copy().ends()).isEmpty();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private void filter(String filters) {
    source.reconfigure(Map.of("collection.filter", filters.replace("$T", name)));
  }
}
