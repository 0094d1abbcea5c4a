package io.defradb.iceberg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.deletes.PositionDelete;
import org.apache.iceberg.hadoop.HadoopCatalog;
import org.apache.iceberg.parquet.Parquet;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TableErasureTest {
  private static final TableIdentifier NAME = TableIdentifier.of("lake", "users");
  private final ObjectMapper json = new ObjectMapper();
  @TempDir Path folder;
  private String feed = "f";
  private long seq;
  private HadoopCatalog catalog;

  @BeforeEach
  void open() {
    catalog = new HadoopCatalog(new Configuration(), "file:" + folder.resolve("a b"));
  }

  @AfterEach
  void close() throws IOException {
    catalog.close();
  }

  @Test
  void givenHiddenRowsAndOrphans_whenErasedAndReplayed_thenNoFileHasTheValue() throws Exception {
    write(change("0", "Zoe"), change("z", "Zed"));
    List<Path> untouched =
        files().stream().filter(file -> file.toString().endsWith(".parquet")).toList();
    write(change("a", "secret 1"), change("b", "Bob"), change("c", "Cid"), change("d", "Dan"));
    write(change("a", "secret 2"));
    write(change("a", null), change("b", "Bobby"), change("c", null));
    table().stage(batch(change("a", "secret 3"))).apply();
    assertThat(content(".avro")).contains("secret 1", "secret 2", "secret 3");

    write(change("a", "secret 4"), erasure("a"), erasure("unknown"));
    assertThat(content("")).doesNotContain("secret");
    write(change("a", "secret 1"));

    assertThat(content("")).doesNotContain("secret");
    assertThat(names()).containsExactly("Zoe", "Bobby", "Dan", "Zed");
    assertThat(files()).containsAll(untouched);
    assertThat(table().position().offsets()).containsEntry(0, 14L);
  }

  @Test
  void givenATagThatInterruptsAnErasure_whenItIsRemoved_thenTheErasureIsCompleted()
      throws Exception {
    write(erasure("unknown"));
    write(change("a", "secret"), change("b", "Bob"));
    Table raw = catalog.loadTable(NAME);
    raw.manageSnapshots().createTag("audit", raw.currentSnapshot().snapshotId()).commit();
    assertThatThrownBy(() -> write(erasure("a")))
        .isInstanceOf(TableException.class)
        .hasMessageContaining("audit");
    assertThat(table().position().offsets()).containsEntry(0, 3L);

    catalog.loadTable(NAME).manageSnapshots().removeTag("audit").commit();
    write(marked(record("a", null), "defradb.erased"));

    assertThat(content("")).doesNotContain("secret");
    assertThat(names()).containsExactly("Bob");
  }

  @Test
  void givenARowDeletedByPosition_whenItsFileIsRewritten_thenItStaysDeleted() throws Exception {
    write(change("a", "secret"), change("b", "Bob"), change("c", "Cid"));
    Table raw = catalog.loadTable(NAME);
    var deletes =
        Parquet.writeDeletes(raw.io().newOutputFile(raw.location() + "/data/positions.parquet"))
            .withSpec(raw.spec())
            .buildPositionWriter();
    try (deletes;
        var tasks = raw.newScan().planFiles()) {
      deletes.write(PositionDelete.create().set(tasks.iterator().next().file().location(), 1));
    }
    raw.newRowDelta().addDeletes(deletes.toDeleteFile()).commit();

    write(erasure("a"));

    assertThat(names()).containsExactly("Cid");
  }

  @Test
  void givenANewFeedOfAnEvictingNode_whenWritten_thenEvictedDocumentsStay() throws Exception {
    write(change("a", "Ann"), change("b", "Bob"));
    feed = "new";
    write(marked(event("b", "Bobby"), "defradb.partial"));
    assertThat(names()).containsExactly("Ann", "Bobby");
  }

  private UpsertTable table() {
    return UpsertTable.open(catalog, NAME);
  }

  private void write(Change... changes) throws IOException {
    table().commit(batch(changes));
  }

  private Batch batch(Change... changes) {
    var batch = new Batch(table().position());
    long offset = batch.start().offsets().getOrDefault(0, 0L);
    for (Change change : changes) {
      batch.add(0, offset++, change);
    }
    return batch;
  }

  private List<String> names() throws IOException {
    return table().documents(json).stream().map(row -> row.path("name").asText()).toList();
  }

  /** Returns the bytes of all files with the suffix, and their decompressed records. */
  private String content(String suffix) throws IOException {
    Table raw = catalog.loadTable(NAME);
    Schema columns = raw.schema().select("name");
    var text = new StringBuilder();
    for (Path file : files().stream().filter(each -> each.toString().endsWith(suffix)).toList()) {
      text.append(Files.readString(file, ISO_8859_1));
      if (file.toString().endsWith(".avro")) {
        try (var records =
            new DataFileStream<>(Files.newInputStream(file), new GenericDatumReader<>())) {
          records.forEach(text::append);
        }
      } else if (file.toString().endsWith(".parquet")) {
        try (var rows =
            Parquet.read(raw.io().newInputFile("file:" + file))
                .project(columns)
                .createReaderFunc(type -> GenericParquetReaders.buildReader(columns, type))
                .build()) {
          rows.forEach(text::append);
        }
      }
    }
    return text.toString();
  }

  private ConsumerRecord<byte[], byte[]> event(String docId, String name) {
    String value =
        """
        {"schema":{"fields":[{"field":"after","fields":[{"type":"string","field":"name"}]}]},
         "payload":{"op":"%s","ts_ms":%d,"after":%s,"source":{"docID":"%s","feedId":"%s","seq":%2$d}}}
        """
            .formatted(
                name == null ? "d" : "u",
                ++seq,
                name == null ? null : json.createObjectNode().put("name", name),
                docId,
                feed);
    return record(docId, value.getBytes(UTF_8));
  }

  private static ConsumerRecord<byte[], byte[]> record(String docId, byte[] value) {
    return new ConsumerRecord<>(
        "p.User", 0, 0, ("{\"docID\":\"" + docId + "\"}").getBytes(UTF_8), value);
  }

  private Change change(String docId, String name) {
    return Change.of(event(docId, name), json);
  }

  private Change erasure(String docId) {
    return marked(event(docId, null), "defradb.erased");
  }

  private Change marked(ConsumerRecord<byte[], byte[]> record, String header) {
    record.headers().add(header, "true".getBytes(UTF_8));
    return Change.of(record, json);
  }

  private List<Path> files() throws IOException {
    try (var files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
