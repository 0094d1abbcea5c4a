package io.defradb.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Schema;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.hadoop.HadoopCatalog;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the table with Iceberg's own reader after each kind of change and of crash. */
@Tag("slow")
class UpsertTableTest {
  private static final TableIdentifier NAME = TableIdentifier.of("lake", "users");
  private static final String[] FIELDS = {
    "{\"type\":\"string\",\"optional\":true,\"field\":\"name\"}",
    "{\"type\":\"int64\",\"optional\":true,\"field\":\"age\"}"
  };
  private static final String SEEN =
      "{\"type\":\"string\",\"optional\":true,\"name\":\"io.debezium.time.ZonedTimestamp\",\"field\":\"seen\"}";
  private static final String MARKS =
      "{\"type\":\"array\",\"items\":{\"type\":\"double\",\"optional\":true},\"optional\":true,\"field\":\"marks\"}";

  private final ObjectMapper json = new ObjectMapper();
  private final List<ObjectNode> topic = new ArrayList<>();
  @TempDir Path warehouse;
  private HadoopCatalog catalog;

  @BeforeEach
  void open() {
    catalog = new HadoopCatalog(new Configuration(), warehouse.toUri().toString());
  }

  @AfterEach
  void close() throws IOException {
    catalog.close();
  }

  @Test
  void givenCreatesUpdatesAndDeletes_whenRead_thenTheLivingDocumentsAreThereOnce()
      throws Exception {
    write("c", 1, "a", "{\"name\":\"Ann\",\"age\":9007199254740993}");
    write("c", 2, "b", "{\"name\":\"Bob\",\"age\":null}");
    write("c", 3, "c", "{\"name\":\"Cid\",\"age\":3}");
    commit();
    write("u", 4, "a", "{\"name\":\"Anna\",\"age\":9007199254740993}");
    write("d", 5, "c", "{\"name\":\"Cid\",\"age\":3}");
    topic.add(null);
    write("c", 6, "d", "{\"name\":\"Cid\",\"age\":3}");
    write("u", 7, "d", "{\"name\":\"Cid\",\"age\":4}");
    commit();

    assertThat(documents())
        .containsExactly(
            "{\"_docID\":\"a\",\"name\":\"Anna\",\"age\":9007199254740993}",
            "{\"_docID\":\"b\",\"name\":\"Bob\",\"age\":null}",
            "{\"_docID\":\"d\",\"name\":\"Cid\",\"age\":4}");
    write("d", 8, "a", "{\"name\":\"Anna\",\"age\":9007199254740993}");
    write("d", 9, "b", "{\"name\":\"Bob\",\"age\":null}");
    commit();
    assertThat(documents()).containsExactly("{\"_docID\":\"d\",\"name\":\"Cid\",\"age\":4}");
  }

  @Test
  void givenACrashBetweenFilesAndCommit_whenGoneOn_thenNothingIsMissingAndNothingThereTwice()
      throws Exception {
    write("c", 1, "a", "{\"name\":\"Ann\",\"age\":1}");
    commit();
    long files = files();
    write("u", 2, "a", "{\"name\":\"Anna\",\"age\":1}");
    write("c", 3, "b", "{\"name\":\"Bob\",\"age\":2}");
    UpsertTable crashed = table();
    crashed.stage(batch(crashed));

    assertThat(files()).as("files were written").isGreaterThan(files);
    assertThat(documents()).containsExactly("{\"_docID\":\"a\",\"name\":\"Ann\",\"age\":1}");
    assertThat(table().position().offsets()).containsEntry(0, 1L);
    commit();
    assertThat(documents())
        .containsExactly(
            "{\"_docID\":\"a\",\"name\":\"Anna\",\"age\":1}",
            "{\"_docID\":\"b\",\"name\":\"Bob\",\"age\":2}");
    assertThat(table().position().offsets()).containsEntry(0, 3L);
  }

  @Test
  void givenManyCommits_whenTheirSnapshotsAreOld_thenMetadataStaysBoundedAndRowsStay()
      throws Exception {
    table();
    catalog
        .loadTable(NAME)
        .updateProperties()
        .set(TableProperties.MAX_SNAPSHOT_AGE_MS, "1")
        .commit();
    UpsertTable table = table();
    write("c", 1, "b", "{\"name\":\"Bob\",\"age\":0}");
    for (int age = 1; age <= 41; age++) {
      write("u", 1 + age, "a", "{\"name\":\"Ann\",\"age\":" + age + "}");
      table.commit(batch(table));
    }

    assertThat(catalog.loadTable(NAME).snapshots()).hasSize(20);
    try (var files = Files.walk(warehouse)) {
      assertThat(files.filter(file -> file.toString().endsWith(".metadata.json")))
          .hasSizeLessThan(15);
    }
    assertThat(table().position().offsets()).containsEntry(0, 42L);
    assertThat(documents())
        .containsExactly(
            "{\"_docID\":\"a\",\"name\":\"Ann\",\"age\":41}",
            "{\"_docID\":\"b\",\"name\":\"Bob\",\"age\":0}");
  }

  @Test
  void givenTwoWritersOfOneStretch_whenBothCommit_thenTheSecondIsRefused() throws Exception {
    write("c", 1, "a", "{\"name\":\"Ann\",\"age\":1}");
    UpsertTable first = table();
    UpsertTable second = table();
    RowDelta staged = first.stage(batch(first));
    RowDelta late = second.stage(batch(second));
    staged.commit();

    assertThatThrownBy(late::commit).isInstanceOf(ValidationException.class);
    assertThat(documents()).containsExactly("{\"_docID\":\"a\",\"name\":\"Ann\",\"age\":1}");
  }

  @Test
  void givenALateCopyInOneStretch_whenCommitted_thenTheNewerChangeStays() throws Exception {
    write("c", 1, "a", "{\"name\":\"Ann\",\"age\":1}");
    write("d", 2, "a", "{\"name\":\"Ann\",\"age\":1}");
    topic.add(topic.get(0));
    write("c", 3, "b", "{\"name\":\"Bob\",\"age\":1}");
    commit();

    assertThat(documents()).containsExactly("{\"_docID\":\"b\",\"name\":\"Bob\",\"age\":1}");
  }

  @Test
  void givenAPatchedCollection_whenRead_thenOldRowsHaveNoValueInTheNewColumns() throws Exception {
    write("c", 1, "a", "{\"name\":\"Ann\",\"age\":1}");
    commit();
    String value =
        "{\"name\":\"Bob\",\"seen\":\"2026-01-02T03:04:05.123456Z\",\"marks\":[1.5,null]}";
    topic.add(event("c", 2, "f", "b", value, FIELDS[0], FIELDS[1], SEEN, MARKS));
    commit();

    assertThat(documents())
        .containsExactly(
            "{\"_docID\":\"a\",\"name\":\"Ann\",\"age\":1,\"seen\":null,\"marks\":null}",
            "{\"_docID\":\"b\",\"name\":\"Bob\",\"age\":null,\"seen\":\"2026-01-02T03:04:05.123456Z\",\"marks\":[1.5,null]}");
  }

  @Test
  void givenFieldsThatEnginesDoNotDistinguish_whenRead_thenEachHasAColumn() throws Exception {
    String[] fields = {
      FIELDS[0].replace("name", "Name"),
      FIELDS[0],
      FIELDS[0].replace("name", "__seq"),
      FIELDS[0].replace("name", "select")
    };
    String value = "{\"Name\":\"A\",\"name\":\"a\",\"__seq\":\"mine\",\"select\":\"s\"}";
    topic.add(event("c", 1, "f", "a", value, fields));
    commit();
    topic.add(event("c", 2, "f", "b", value, fields));
    commit();

    String row = ",\"Name\":\"A\",\"___name\":\"a\",\"_____seq\":\"mine\",\"select\":\"s\"}";
    assertThat(documents()).containsExactly("{\"_docID\":\"a\"" + row, "{\"_docID\":\"b\"" + row);
  }

  /** The first release named the columns this way. */
  @Test
  void givenATableWithBothNames_whenWritten_thenItsColumnsStay() throws Exception {
    String[] fields = {FIELDS[0].replace("name", "Name"), FIELDS[0]};
    table();
    Schema both =
        new Schema(
            NestedField.optional(1, "Name", Types.StringType.get()),
            NestedField.optional(2, "name", Types.StringType.get()));
    catalog.loadTable(NAME).updateSchema().unionByNameWith(both).commit();
    topic.add(event("c", 1, "f", "a", "{\"Name\":\"A\",\"name\":\"a\"}", fields));
    commit();

    assertThat(documents()).containsExactly("{\"_docID\":\"a\",\"Name\":\"A\",\"name\":\"a\"}");
  }

  /** The source connector sends a DateTime this way with time.precision.mode=connect. */
  @Test
  void givenTimesOfConnect_whenRead_thenTheyAreTimesUnlessTheColumnHasNumbers() throws Exception {
    String named =
        "\"type\":\"int64\",\"optional\":true,\"name\":\"org.apache.kafka.connect.data.Timestamp\"";
    String at = "{" + named + ",\"field\":\"at\"}";
    String all =
        "{\"type\":\"array\",\"items\":{" + named + "},\"optional\":true,\"field\":\"all\"}";
    String age = "{" + named + ",\"field\":\"age\"}";
    write("c", 1, "a", "{\"name\":\"Ann\",\"age\":1}");
    commit();
    String value = "{\"age\":1767323045678,\"at\":1767323045678,\"all\":[1767323045678,null]}";
    topic.add(event("c", 2, "f", "b", value, age, at, all));
    commit();

    assertThat(documents())
        .contains(
            "{\"_docID\":\"b\",\"name\":null,\"age\":1767323045678,\"at\":\"2026-01-02T03:04:05.678Z\","
                + "\"all\":[\"2026-01-02T03:04:05.678Z\",null]}");
  }

  @Test
  void givenANodeThatBeganAgain_whenItReportedItsDocumentsAgain_thenOnlyTheseAreLeft()
      throws Exception {
    write("c", 70, "a", "{\"name\":\"Ann\",\"age\":1}");
    write("c", 71, "b", "{\"name\":\"Bob\",\"age\":2}");
    commit();
    topic.add(event("r", 3, "new", "b", "{\"name\":\"Bobby\",\"age\":2}", FIELDS));
    write("u", 72, "a", "{\"name\":\"of a feed that is past\",\"age\":1}");
    commit();

    assertThat(documents()).containsExactly("{\"_docID\":\"b\",\"name\":\"Bobby\",\"age\":2}");
    write("u", 73, "b", "{\"name\":\"of a feed that is past\",\"age\":1}");
    assertThat(batch(table()).changes()).isEmpty();
  }

  @Test
  void givenASwitchOfHubs_whenWritten_thenRowsOfTheFormerHubStayAndTheLaterEventWins()
      throws Exception {
    UpsertTable table = table();
    var before = new Batch(table.position());
    before.add(0, 0, change(0, 0, event("c", 1, "f", "a", "{\"name\":\"Ann\"}", FIELDS)));
    table.stage(before).commit();
    var batch = new Batch(table.position());
    batch.add(
        0, 1, change(0, 1, event("c", 70, "f", "b", "{\"name\":\"Bo\"}", FIELDS).put("group", "")));
    batch.add(
        0,
        2,
        change(0, 2, event("u", 2, "new", "b", "{\"name\":\"Bob\"}", FIELDS).put("group", "")));
    table.stage(batch).commit();

    assertThat(documents())
        .containsExactly(
            "{\"_docID\":\"a\",\"name\":\"Ann\",\"age\":null}",
            "{\"_docID\":\"b\",\"name\":\"Bob\",\"age\":null}");
  }

  @Test
  void givenAPartitionOfTheNewFeedReadFirst_whenTheOldFeedIsMet_thenTheNewOneStays()
      throws Exception {
    UpsertTable table = table();
    var batch = new Batch(table.position());
    batch.add(1, 0, change(1, 0, event("r", 1, "new", "a", "{\"name\":\"Ann\"}", FIELDS)));
    batch.add(0, 0, change(0, 0, event("c", 70, "f", "b", "{\"name\":\"Bob\"}", FIELDS)));
    batch.add(0, 1, change(0, 1, event("r", 2, "new", "c", "{\"name\":\"Cid\"}", FIELDS)));
    table.stage(batch).commit();

    assertThat(documents())
        .containsExactly(
            "{\"_docID\":\"a\",\"name\":\"Ann\",\"age\":null}",
            "{\"_docID\":\"c\",\"name\":\"Cid\",\"age\":null}");
    var next = new Batch(table().position());
    next.add(2, 0, change(2, 0, event("c", 71, "f", "d", "{\"name\":\"Dan\"}", FIELDS)));
    assertThat(next.changes()).as("the table remembers it").isEmpty();
  }

  @Test
  void givenATableOfSomebodyElse_whenOpened_thenItIsRefused() throws Exception {
    write("c", 1, "a", "{\"name\":\"Ann\",\"age\":1}");
    commit();
    catalog.loadTable(NAME).newAppend().commit();
    assertThat(table().position().offsets()).as("others' snapshots are passed by").hasSize(1);
    catalog
        .loadTable(NAME)
        .expireSnapshots()
        .expireOlderThan(System.currentTimeMillis() + 60_000)
        .retainLast(1)
        .commit();

    assertThatThrownBy(() -> table().position())
        .isInstanceOf(TableException.class)
        .hasMessageContaining("none tells how far");
  }

  @Test
  void givenAnEventWithoutItsSchema_whenRead_thenTheErrorNamesWhereAndWhatIsNeeded() {
    byte[] bare = "{\"op\":\"c\",\"after\":{}}".getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(
            () -> Change.of(new ConsumerRecord<>("defradb.User", 3, 14, new byte[0], bare), json))
        .isInstanceOf(TableException.class)
        .hasMessageContaining("defradb.User-3 at offset 14")
        .hasMessageContaining("schemas.enable");
  }

  private UpsertTable table() {
    return UpsertTable.open(catalog, NAME);
  }

  /** Writes everything that the table lacks, like a new process. */
  private void commit() throws Exception {
    UpsertTable table = table();
    table.stage(batch(table)).commit();
  }

  private Batch batch(UpsertTable table) throws Exception {
    var batch = new Batch(table.position());
    long next = batch.start().offsets().getOrDefault(0, 0L);
    for (long offset = next; offset < topic.size(); offset++) {
      batch.add(0, offset, change(0, offset, topic.get((int) offset)));
    }
    return batch;
  }

  /** Returns a change. {@code event} is null for a tombstone. */
  private Change change(int partition, long offset, ObjectNode event) throws IOException {
    byte[] value = event == null ? null : json.writeValueAsBytes(event);
    var record = new ConsumerRecord<>("defradb.User", partition, offset, new byte[0], value);
    if (event != null && event.has("group")) {
      record.headers().add("defradb.group", new byte[0]);
    }
    return Change.of(record, json);
  }

  private List<String> documents() throws IOException {
    return table().documents(json).stream().map(ObjectNode::toString).toList();
  }

  private long files() throws IOException {
    try (Stream<Path> files = Files.walk(warehouse)) {
      return files.filter(file -> file.toString().endsWith(".parquet")).count();
    }
  }

  private void write(String op, long seq, String docId, String document) throws IOException {
    topic.add(event(op, seq, "f", docId, document, FIELDS));
  }

  private ObjectNode event(
      String op, long seq, String feed, String docId, String document, String... fields)
      throws IOException {
    ObjectNode event = json.createObjectNode();
    event
        .putObject("schema")
        .putArray("fields")
        .add(
            json.readTree(
                "{\"type\":\"struct\",\"field\":\"after\",\"fields\":" + List.of(fields) + "}"));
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
        .put("schemaVersion", "v" + fields.length);
    return event;
  }
}
