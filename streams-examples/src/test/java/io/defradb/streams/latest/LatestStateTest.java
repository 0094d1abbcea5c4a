package io.defradb.streams.latest;

import static io.defradb.streams.fixture.Events.event;
import static io.defradb.streams.fixture.Events.json;
import static io.defradb.streams.fixture.Events.key;
import static io.defradb.streams.fixture.Events.under;
import static io.defradb.streams.fixture.Events.withSchema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.streams.fixture.Pipe;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LatestStateTest {
  @TempDir Path folder;
  private Pipe pipe;

  @BeforeEach
  void open() {
    pipe = new Pipe(LatestState.topology("events", "table"), folder);
  }

  @AfterEach
  void close() {
    pipe.close();
  }

  @Test
  void givenCreateUpdateDelete_whenFolded_thenTheTableHoldsWhatIsLeft() {
    send("a", event("c", 1, "{'n':1}"));
    send("b", event("c", 2, "{'n':2}"));
    send("a", event("u", 3, "{'n':9007199254740993}"));
    send("b", event("d", 4, "{'n':2}"));
    send("b", null); // the tombstone
    Map<String, JsonNode> rows = pipe.table("table");
    assertThat(rows.get("a").get("n").asLong()).isEqualTo(9007199254740993L);
    assertThat(rows).containsEntry("b", null);
  }

  @Test
  void givenALateUpdateAfterTheDelete_whenFolded_thenTheDocumentStaysDeleted() {
    send("a", event("c", 1, "{'n':1}"));
    send("a", event("d", 3, "{'n':1}"));
    send("a", event("u", 2, "{'n':7}"));
    send("a", event("u", 5, "{'n':8}"));
    assertThat(pipe.table("table")).containsEntry("a", null);
  }

  /** Compaction can remove the snapshot with which a restored node has sent the document again. */
  @Test
  void givenADeletedDocument_whenALaterFeedUpdatesIt_thenItReturns() {
    send("a", event("d", 3, "{'n':1}"));
    send("a", event("another feed", "u", 2, 9, "v1", "{'n':9}"));
    assertThat(pipe.table("table")).containsEntry("a", json("{'n':9}"));
  }

  @Test
  void givenWrongRows_whenAnIncrementalSnapshotSendsTheirDocuments_thenTheyAreRepaired() {
    send("a", event("f", "c", 5, 9, "v1", "{'n':0}"));
    send("b", event("f", "c", 900, 1, "v1", "{'n':0}"));
    send("a", event("f", "r", 5, 2, "v1", "{'n':1}"));
    send("b", event("f", "r", 5, 2, "v1", "{'n':1}"));
    assertThat(pipe.table("table").values()).containsExactly(json("{'n':1}"), json("{'n':1}"));
  }

  @Test
  void givenATombstoneOfAReleasedSource_whenItsEventIsCompacted_thenTheDocumentIsDeleted() {
    send("a", event("c", 1, "{'n':1}"));
    send("a", null);
    assertThat(pipe.table("table")).containsEntry("a", null);
  }

  @Test
  void givenADocumentThatHasReturned_whenAReleasedSourceRepeatsItsDelete_thenItStays() {
    send("a", event("u", 9, "{'n':9}"));
    send("a", event("d", 5, "{'n':1}"));
    send("a", null);
    assertThat(pipe.table("table")).containsEntry("a", json("{'n':9}"));

    send("a", event("d", 5, "{'n':1}"));
    send("b", event("c", 6, "{'n':1}")); // Another task of the source writes in between.
    send("a", null);
    send("a", event("c", 7, "{'n':7}"));
    send("a", event("u", 9, "{'n':9}"));
    assertThat(pipe.table("table")).containsEntry("a", json("{'n':9}"));
  }

  @Test
  void givenADocumentThatTheSourceHidesAndShowsAgain_whenFolded_thenItReturns() {
    for (String op : List.of("c", "u")) {
      send(op, event("c", 1, "{'n':1}"));
      pipe.send("events", key(op), event("d", 2, "{'n':1}"), "defradb.asOf", "2");
      send(op, event(op, 3, "{'n':3}"));
    }

    assertThat(pipe.table("table").values()).containsExactly(json("{'n':3}"), json("{'n':3}"));
  }

  @Test
  void givenASnapshotOfAnUnchangedDocument_whenFolded_thenItsValuesWin() {
    send("a", event("c", 1, "{'n':null}"));
    pipe.send("events", key("a"), event("r", 1, "{'n':1}"), "defradb.asOf", "9");
    send("a", event("u", 8, "{'n':8}"));

    assertThat(pipe.table("table")).containsEntry("a", json("{'n':1}"));
  }

  @Test
  void givenACompactedTopic_whenOnlyATombstoneIsLeft_thenTheDocumentIsDeleted() {
    send("a", event("f", "c", 1, 1, "v1", "{'n':1}"));
    pipe.sendTombstone("events", key("a"), "f", 2);

    assertThat(pipe.table("table")).containsEntry("a", null);
  }

  @Test
  void givenAKeyUsedAgainAfterItsDelete_whenFolded_thenTheNewDocumentLivesBesideTheDeletedOne() {
    send("a", event("c", 1, "{'key':7}"));
    send("a", event("d", 2, "{'key':7}"));
    send("a again", event("c", 3, "{'key':7,'generation':1}"));
    assertThat(pipe.table("table"))
        .containsEntry("a", null)
        .containsEntry("a again", json("{'key':7,'generation':1}"));
  }

  @Test
  void givenADeliveryTwice_whenFolded_thenNothingChanges() {
    send("a", event("c", 1, "{'n':1}"));
    send("a", event("u", 2, "{'n':2}"));
    send("a", event("c", 1, "{'n':1}"));
    assertThat(pipe.table("table").get("a")).isEqualTo(json("{'n':2}"));
  }

  /** Null would mean that the document does not have the value. */
  @Test
  void givenAnEventThatLacksItsGreatestValue_whenFolded_thenThatStaysAndIsMarked() {
    send("a", event("c", 1, "{'n':1,'photo':'p','note':'x'}"));
    JsonNode event = event("u", 2, "{'n':2,'photo':null,'note':null}");
    pipe.send("events", key("a"), event, "after.photo,before.photo");
    assertThat(pipe.table("table"))
        .containsEntry("a", json("{'n':2,'photo':'p','note':null,'__omitted':['photo']}"));
    pipe.send("events", key("b"), withSchema(event), "after.photo");
    assertThat(pipe.table("table"))
        .containsEntry("b", json("{'n':2,'photo':null,'note':null,'__omitted':['photo']}"));
  }

  @Test
  void givenASnapshotOfANewFeed_whenFolded_thenItReplacesWhatTheOldOneSaid() {
    send("a", event("old", "c", 90, 1, "v1", "{'n':1}"));
    send("b", event("old", "d", 91, 2, "v1", "{'n':1}"));
    send("a", event("new", "r", 1, 3, "v1", "{'n':2}"));
    send("b", event("new", "r", 1, 3, "v1", "{'n':2}"));
    send("a", event("old", "u", 92, 2, "v1", "{'n':7}")); // delivered late
    assertThat(pipe.table("table"))
        .containsEntry("a", json("{'n':2}"))
        .containsEntry("b", json("{'n':2}"));
  }

  @Test
  void givenASwitchToAHubThatLacksADelete_whenFolded_thenTheTableFollowsThatHub() {
    send("a", event("first hub", "d", 90, 5, "v1", "{'n':1}"));
    pipe.send(
        "events", key("a"), event("second hub", "u", 3, 4, "v1", "{'n':2}"), "defradb.group", "");
    assertThat(pipe.table("table")).containsEntry("a", json("{'n':2}"));
  }

  @Test
  void givenAConverterWithSchemas_whenFolded_thenThePayloadIsRead() {
    pipe.send("events", withSchema(key("a")), withSchema(event("c", 1, "{'n':1}")));
    assertThat(pipe.table("table")).containsEntry("a", json("{'n':1}"));
  }

  @Test
  void givenRecordsUnderAnotherKey_whenFolded_thenTheEventsSayWhichDocumentsTheyAreOf() {
    JsonNode team = json("{'team':7}");
    pipe.send("events", team, under(key("a"), event("c", 1, "{'team':7,'n':1}")));
    pipe.send("events", team, under(key("b"), event("c", 2, "{'team':7,'n':2}")));
    assertThat(pipe.table("table")).containsOnlyKeys("a", "b");
  }

  @Test
  void givenAnEventThatNamesNoDocument_whenRead_thenItFailsAsWhatIsNoEvent() {
    assertThatThrownBy(() -> pipe.send("events", json("{'team':7}"), event("c", 1, "{'n':1}")))
        .hasStackTraceContaining("no change event");
  }

  private void send(String docId, JsonNode event) {
    pipe.send("events", key(docId), event);
  }
}
