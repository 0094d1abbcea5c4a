package io.defradb.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LakeTest {
  private static final String NAME = "{\"type\":\"string\",\"optional\":true,\"field\":\"name\"}";
  private static final String AGE = "{\"type\":\"int64\",\"optional\":true,\"field\":\"age\"}";
  private static final String SEEN =
      "{\"type\":\"string\",\"optional\":true,\"name\":\"io.debezium.time.ZonedTimestamp\",\"field\":\"seen\"}";
  private static final String MARKS =
      "{\"type\":\"array\",\"items\":{\"type\":\"double\",\"optional\":true},\"optional\":true,\"field\":\"marks\"}";

  private final ObjectMapper json = new ObjectMapper();
  @TempDir Path lake;

  @Test
  void givenCreatesUpdatesAndDeletes_whenQueried_thenTheLastLivingRowsAreThere() throws Exception {
    write(
        0,
        event("c", 1, "f", "a", fields(NAME, AGE), "{\"name\":\"Ann\",\"age\":9007199254740993}"),
        event("c", 2, "f", "b", fields(NAME, AGE), "{\"name\":\"Bob\",\"age\":null}"),
        event("c", 3, "f", "c", fields(NAME, AGE), "{\"name\":\"Cid\",\"age\":3}"));
    write(
        0,
        event("u", 4, "f", "a", fields(NAME, AGE), "{\"name\":\"Anna\",\"age\":9007199254740993}"),
        event("d", 5, "f", "c", fields(NAME, AGE), "{\"name\":\"Cid\",\"age\":3}"),
        null);

    try (Lake open = Lake.open(lake)) {
      assertThat(open.collections()).containsExactly("User");
      assertThat(Answers.documents(open, "User"))
          .containsExactly(
              "{\"_docID\":\"a\",\"name\":\"Anna\",\"age\":9007199254740993}",
              "{\"_docID\":\"b\",\"name\":\"Bob\",\"age\":null}");
      assertThat(Answers.query(open, "SELECT count(*) FROM User_changes").get(1))
          .containsExactly("5");
    }
  }

  @Test
  void givenASwitchOfHubsAndAnotherGroup_whenQueried_thenEachDocumentHasItsLastState()
      throws Exception {
    write(
        0,
        event("c", 1, "f", "a", fields(NAME), "{\"name\":\"untouched\"}"),
        event("c", 90, "f", "b", fields(NAME), "{\"name\":\"before the switch\"}"),
        event("u", 7, "second", "b", fields(NAME), "{\"name\":\"after the switch\"}")
            .put("group", ""),
        event("c", 8, "third", "c", fields(NAME), "{\"name\":\"north\"}").put("group", "north"));

    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.documents(open, "User"))
          .containsExactly(
              "{\"_docID\":\"a\",\"name\":\"untouched\"}",
              "{\"_docID\":\"b\",\"name\":\"after the switch\"}",
              "{\"_docID\":\"c\",\"name\":\"north\"}");
    }
  }

  @Test
  void givenADocumentThatASnapshotShowsAgain_whenQueried_thenItIsThere() throws Exception {
    write(
        0,
        event("d", 5, "f", "a", fields(NAME), "{\"name\":\"Ann\"}"),
        event("r", 1, "f", "a", fields(NAME), "{\"name\":\"Ann\"}").put("asOf", "9"));

    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.documents(open, "User")).hasSize(1);
    }
  }

  @Test
  void givenACompactedTopic_whenOnlyATombstoneIsLeft_thenItAloneGetsARow() throws Exception {
    write(
        0,
        event("c", 1, "f", "a", fields(NAME), "{\"name\":\"Ann\"}"),
        event("d", 2, "f", "b", fields(NAME), "{\"name\":\"Bob\"}"));
    try (Connection duck = Lake.memory();
        var changelog = new Changelog(lake.resolve("User/__partition=0"), duck, json)) {
      changelog.add(2, changelog.parse(2, tombstone(2, "b"), Records.columns()));
      changelog.add(4, changelog.parse(4, tombstone(4, "a"), Records.columns()));
      changelog.finish();
    }

    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.documents(open, "User")).isEmpty();
      assertThat(Answers.query(open, "SELECT count(*) FROM User_changes").get(1))
          .containsExactly("3");
    }
  }

  private static ConsumerRecord<byte[], byte[]> tombstone(long offset, String docId) {
    byte[] key = ("{\"docID\":\"" + docId + "\"}").getBytes(StandardCharsets.UTF_8);
    var record = new ConsumerRecord<byte[], byte[]>("defradb.User", 0, offset, key, null);
    record.headers().add("defradb.feedId", "f".getBytes(StandardCharsets.UTF_8));
    record.headers().add("defradb.seq", Long.toString(offset).getBytes(StandardCharsets.UTF_8));
    return record;
  }

  @Test
  void givenValuesThatTheSourceHasLeftOut_whenQueried_thenTheirRowsNameThem() throws Exception {
    write(0, event("c", 1, "f", "a", fields(NAME), "{\"name\":null}"));
    write(
        0,
        event("u", 2, "f", "b", fields(NAME), "{\"name\":\"Bob\"}").put("claim", "before.name"),
        event("u", 3, "f", "c", fields(NAME), "{\"name\":null}")
            .put("claim", "after.name,before.name"));

    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.documents(open, "User"))
          .containsExactly(
              "{\"_docID\":\"a\",\"name\":null,\"__omitted\":null}",
              "{\"_docID\":\"b\",\"name\":\"Bob\",\"__omitted\":null}",
              "{\"_docID\":\"c\",\"name\":null,\"__omitted\":[\"name\"]}");
    }
  }

  @Test
  void givenAPatchedCollection_whenOldAndNewRowsMeet_thenOldRowsHaveNoValueInTheNewColumn()
      throws Exception {
    write(0, event("c", 1, "f", "a", fields(NAME), "{\"name\":\"Ann\"}"));
    write(
        0,
        event(
            "c",
            2,
            "f",
            "b",
            fields(NAME, SEEN, MARKS),
            "{\"name\":\"Bob\",\"seen\":\"2026-01-02T03:04:05.123456Z\",\"marks\":[1.5,null]}"));

    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.documents(open, "User"))
          .containsExactly(
              "{\"_docID\":\"a\",\"name\":\"Ann\",\"seen\":null,\"marks\":null}",
              "{\"_docID\":\"b\",\"name\":\"Bob\",\"seen\":\"2026-01-02"
                  + " 03:04:05.123456+00\",\"marks\":[1.5,null]}");
    }
  }

  /** The source connector sends a DateTime this way with time.precision.mode=connect. */
  @Test
  void givenTimesOfConnect_whenQueried_thenTheyAreTimes() throws Exception {
    String named =
        "\"type\":\"int64\",\"optional\":true,\"name\":\"org.apache.kafka.connect.data.Timestamp\"";
    String at = "{" + named + ",\"field\":\"at\"}";
    String all =
        "{\"type\":\"array\",\"items\":{" + named + "},\"optional\":true,\"field\":\"all\"}";
    String value = "{\"at\":1767323045678,\"all\":[1767323045678,null,253402302600000]}";
    write(0, event("c", 1, "f", "a", fields(at, all), value));

    try (Lake open = Lake.open(lake)) {
      String sql =
          "SELECT typeof(\"at\"), \"at\" = '2026-01-02T03:04:05.678Z'::TIMESTAMPTZ,"
              + " typeof(\"all\"), \"all\"[3] > \"at\" FROM User";
      assertThat(Answers.query(open, sql).get(1))
          .containsExactly(
              "TIMESTAMP WITH TIME ZONE", "true", "TIMESTAMP WITH TIME ZONE[]", "true");
    }
  }

  /** The first release wrote such times this way. */
  @Test
  void givenFilesWithNumbers_whenTimesFollow_thenTheirColumnStaysOneOfNumbers() throws Exception {
    String named = "\"name\":\"org.apache.kafka.connect.data.Timestamp\"";
    String ages = "{\"type\":\"array\",\"items\":{\"type\":\"int64\"},\"field\":\"ages\"}";
    String value = "{\"age\":1767323045678,\"ages\":[1767323045678,null]}";
    write(0, event("c", 1, "f", "a", fields(AGE, ages), value));
    write(0, event("c", 3, "f", "c", fields(NAME), "{\"name\":\"of a file without times\"}"));
    String[] times = {
      AGE.replace("\"optional\"", named + ",\"optional\""),
      ages.replace("\"int64\"", "\"int64\"," + named)
    };
    write(1, event("c", 2, "f", "b", fields(times), value));
    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.query(open, "SELECT age, ages FROM User WHERE age IS NOT NULL"))
          .hasSize(3)
          .endsWith(
              List.of("1767323045678", "[1767323045678, NULL]"),
              List.of("1767323045678", "[1767323045678, NULL]"));
    }
  }

  @Test
  void givenEventsTwice_whenQueried_thenALateCopyChangesNothing() throws Exception {
    ObjectNode first = event("c", 1, "f", "a", fields(NAME), "{\"name\":\"Ann\"}");
    ObjectNode second = event("u", 2, "f", "a", fields(NAME), "{\"name\":\"Anna\"}");
    write(0, first, second, first);

    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.documents(open, "User"))
          .containsExactly("{\"_docID\":\"a\",\"name\":\"Anna\"}");
    }
  }

  @Test
  void givenANewFeed_whenQueried_thenEarlierDocumentsStayUnlessItIsNamedAsReplacing()
      throws Exception {
    write(
        0,
        event("c", 70, "old", "a", fields(NAME), "{\"name\":\"Ann\"}"),
        event("c", 71, "old", "b", fields(NAME), "{\"name\":\"Bob\"}"),
        event("r", 3, "new", "b", fields(NAME), "{\"name\":\"Bobby\"}"));

    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.documents(open, "User"))
          .containsExactly(
              "{\"_docID\":\"a\",\"name\":\"Ann\"}", "{\"_docID\":\"b\",\"name\":\"Bobby\"}");
      assertThat(open.notes()).singleElement().asString().endsWith("--replacing-feed new");
    }
    try (Lake open = Lake.open(lake, "new")) {
      assertThat(Answers.documents(open, "User"))
          .containsExactly("{\"_docID\":\"b\",\"name\":\"Bobby\"}");
      assertThat(open.notes()).isEmpty();
    }
  }

  @Test
  void givenAWriterThatWasKilled_whenItContinues_thenItReadsFromAfterTheLastWholeFile()
      throws Exception {
    write(0, event("c", 1, "f", "a", fields(NAME), "{\"name\":\"Ann\"}"), null);
    Path place = lake.resolve("User/__partition=0");
    try (Connection duck = Lake.memory();
        var changelog = new Changelog(place, duck, json)) {
      assertThat(changelog.next()).isEqualTo(2);
      changelog.add(2, change(2, event("c", 2, "f", "b", fields(NAME), "{\"name\":\"Bob\"}")));
      // The writer is killed here: the rows are collected, but not in a file.
    }
    Files.writeString(place.resolve("parquet.writing"), "half a file");

    try (Connection duck = Lake.memory();
        var changelog = new Changelog(place, duck, json)) {
      assertThat(changelog.next()).isEqualTo(2);
      assertThat(changelog.waiting()).isZero();
    }
    assertThat(place.resolve("parquet.writing")).doesNotExist();
    assertThat(place)
        .isDirectoryContaining("glob:**00000000000000000000-00000000000000000001.parquet");
  }

  @Test
  void givenASecondWriter_whenStarted_thenItIsRefusedAndTheFirstLosesNothing() throws Exception {
    Path place = lake.resolve("User/__partition=0");
    try (Connection duck = Lake.memory();
        var first = new Changelog(place, duck, json)) {
      first.add(0, change(0, event("c", 1, "f", "a", fields(NAME), "{\"name\":\"Ann\"}")));
      assertThatThrownBy(() -> new Changelog(place, duck, json))
          .isInstanceOf(LakeException.class)
          .hasMessageContaining(place.toString());
      first.finish();
    }
    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.documents(open, "User"))
          .containsExactly("{\"_docID\":\"a\",\"name\":\"Ann\"}");
    }
  }

  /** The source connector sends a Blob this way with binary.handling.mode=bytes. */
  @Test
  void givenBytes_whenQueried_thenTheyAreTheTextOfTheEvent() throws Exception {
    String photo = "{\"type\":\"bytes\",\"optional\":true,\"field\":\"photo\"}";
    write(0, event("c", 1, "f", "a", fields(photo), "{\"photo\":\"yv4=\"}"));

    try (Lake open = Lake.open(lake)) {
      assertThat(
              Answers.query(
                  open, "SELECT photo, from_base64(photo) = '\\xCA\\xFE'::BLOB FROM User"))
          .last()
          .isEqualTo(List.of("yv4=", "true"));
    }
  }

  @Test
  void givenAFieldOfAnotherType_whenWritten_thenItsRowsGoIntoAFileOfTheirOwn() throws Exception {
    String text = NAME.replace("name", "age");
    write(
        0,
        event("c", 1, "f", "a", fields(AGE), "{\"age\":1}"),
        event("c", 2, "f", "b", fields(text), "{\"age\":\"two\"}"));

    String[] files =
        lake.resolve("User/__partition=0")
            .toFile()
            .list((folder, name) -> name.endsWith(".parquet"));
    assertThat(files).hasSize(2);
  }

  @Test
  void givenFieldsNamedLikeTheLakesOwnWords_whenQueried_thenTheyHoldWhatTheDocumentsSay()
      throws Exception {
    String[] fields = {
      NAME.replace("name", "Name"), NAME, AGE.replace("age", "partition"), NAME.replace("name", "d")
    };
    String document = "{\"Name\":\"Ann\",\"name\":\"ann\",\"partition\":7,\"d\":\"e\"}";
    write(0, event("c", 1, "f", "a", fields(fields), document));

    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.documents(open, "User"))
          .containsExactly(
              "{\"_docID\":\"a\",\"Name\":\"Ann\",\"___name\":\"ann\",\"partition\":7,\"d\":\"e\"}");
      assertThat(Answers.query(open, "SELECT __partition FROM User_changes").get(1))
          .containsExactly("0");
    }
  }

  @Test
  void givenAnotherEnginesTableInTheFolder_whenQueried_thenTheCollectionsAnswer() throws Exception {
    write(0, event("c", 1, "f", "a", fields(NAME), "{\"name\":\"Ann\"}"));
    Path data = Files.createDirectories(lake.resolve("demo/users/data"));
    Files.writeString(data.resolve("00000-0.parquet"), "of Iceberg");

    try (Lake open = Lake.open(lake)) {
      assertThat(open.collections()).containsExactly("User");
      assertThat(Answers.documents(open, "User")).hasSize(1);
    }
  }

  @Test
  void givenTopicsOfOnePrefix_whenLookedFor_thenOnlyCollectionsAreWritten() {
    assertThat(
            Stream.of(
                    "defradb.User",
                    "defradb.User.table",
                    "defradb.transaction",
                    "defradb.conflict",
                    "defradb.",
                    "other.User")
                .filter(topic -> LakeWriter.isCollection(topic, "defradb.")))
        .containsExactly("defradb.User");
  }

  /** The user names the topic of notifications, which may have the collections' prefix. */
  @Test
  void givenANotification_whenRead_thenItIsNoRow() {
    byte[] notification =
        ("{\"schema\":{\"type\":\"struct\",\"name\":\"io.defradb.connector.NotificationValue\","
                + "\"fields\":[]},\"payload\":{\"id\":\"1\",\"type\":\"COMPLETED\"}}")
            .getBytes(StandardCharsets.UTF_8);
    var record = new ConsumerRecord<>("defradb.notifications", 0, 0, new byte[0], notification);
    assertThat(Records.change(record)).isNull();
  }

  @Test
  void givenAnEventWithoutItsSchema_whenRead_thenTheErrorNamesWhereAndWhatIsNeeded() {
    byte[] bare = "{\"op\":\"c\",\"after\":{}}".getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(
            () -> Records.change(new ConsumerRecord<>("defradb.User", 3, 14, new byte[0], bare)))
        .isInstanceOf(LakeException.class)
        .hasMessageContaining("defradb.User-3 at offset 14")
        .hasMessageContaining("schemas.enable");
  }

  /** Writes one file after the existing ones; null stands for a tombstone. */
  private void write(int partition, ObjectNode... events) throws Exception {
    try (Connection duck = Lake.memory();
        var changelog = new Changelog(lake.resolve("User/__partition=" + partition), duck, json)) {
      for (ObjectNode event : events) {
        long offset = changelog.next();
        changelog.add(offset, event == null ? null : change(offset, event));
      }
      changelog.finish();
    }
  }

  private Change change(long offset, ObjectNode event) throws Exception {
    var record =
        new ConsumerRecord<>("defradb.User", 0, offset, new byte[0], json.writeValueAsBytes(event));
    for (String header : List.of("group", "claim", "asOf")) {
      if (event.has(header)) {
        record
            .headers()
            .add("defradb." + header, event.path(header).asText().getBytes(StandardCharsets.UTF_8));
      }
    }
    return Records.change(record);
  }

  private ObjectNode event(
      String op, long seq, String feed, String docId, String fields, String document)
      throws Exception {
    ObjectNode event = json.createObjectNode();
    event
        .putObject("schema")
        .putArray("fields")
        .add(json.readTree("{\"type\":\"struct\",\"field\":\"after\",\"fields\":" + fields + "}"));
    ObjectNode payload = event.putObject("payload");
    payload.put("op", op).put("ts_ms", 1_000 + seq + (feed.equals("new") ? 1_000 : 0));
    payload.set(op.equals("d") ? "before" : "after", json.readTree(document));
    payload.putNull(op.equals("d") ? "after" : "before");
    payload
        .putObject("source")
        .put("docID", docId)
        .put("seq", seq)
        .put("feedId", feed)
        .put("cid", "bafy" + seq)
        .put("height", 1)
        .put("schemaVersion", "v1");
    return event;
  }

  private static String fields(String... fields) {
    return List.of(fields).toString();
  }
}
