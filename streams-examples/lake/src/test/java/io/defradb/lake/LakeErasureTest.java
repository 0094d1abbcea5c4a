package io.defradb.lake;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LakeErasureTest {
  private final ObjectMapper json = new ObjectMapper();
  @TempDir Path folder;
  private String feed = "f";
  private long seq;
  private Connection duck;

  @BeforeEach
  void open() throws SQLException {
    duck = Lake.memory();
  }

  @AfterEach
  void close() throws SQLException {
    duck.close();
  }

  @Test
  void givenRowsInSeveralPartitions_whenErasedAndReplayed_thenNoFileHasTheValue() throws Exception {
    write(0, change("c", "Cid"));
    Path untouched = folder.resolve("User/__partition=0").resolve(new ChangelogFile(0, 0).name());
    Object identity = Files.readAttributes(untouched, BasicFileAttributes.class).fileKey();
    write(0, change("a", "secret 1"), change("b", "Bob"));
    write(1, change("a", "secret 2"));
    assertThat(content()).contains("secret 1", "secret 2");

    write(1, change("a", "secret 3"), erasure("a"), erasure("unknown"), change("b", "Bobby"));
    assertThat(content()).doesNotContain("secret");
    write(0, change("a", "secret 1"));

    assertThat(content()).doesNotContain("secret");
    assertThat(names("User_changes")).containsExactly("Bob", "Bobby", "Cid");
    assertThat(names("User")).containsExactly("Bobby", "Cid");
    assertThat(Files.readAttributes(untouched, BasicFileAttributes.class).fileKey())
        .isEqualTo(identity);
  }

  @Test
  void givenAnInterruptedErasure_whenItsTombstoneIsReadAgain_thenItIsCompleted() throws Exception {
    write(0, change("a", "secret"), change("b", "Bob"));
    Path damaged = Files.writeString(folder.resolve("User/__partition=0/damaged.parquet"), "?");
    assertThatThrownBy(() -> write(0, change("a", "secret"), erasure("a")))
        .hasMessageContaining(damaged.toString());
    Files.delete(damaged);
    Files.writeString(folder.resolve("User/.erased"), "{\"_docID\":");

    assertThat(write(0, marked(record("a", null), "defradb.erased"))).isEqualTo(2);
    assertThat(write(0, change("a", "secret"))).isEqualTo(3);
    assertThat(content()).doesNotContain("secret");
    assertThat(names("User_changes")).containsExactly("Bob");
  }

  @Test
  void givenANewFeedOfAnEvictingNode_whenWritten_thenEvictedDocumentsStay() throws Exception {
    write(0, change("a", "Ann"), change("b", "Bob"));
    feed = "new";
    write(0, marked(event("b", "Bobby"), "defradb.partial"));
    assertThat(names("User")).containsExactly("Ann", "Bobby");
  }

  /** Writes a file like a new process, and returns the offset at which it resumed. */
  private long write(int partition, Change... changes) throws Exception {
    try (var changelog =
        new Changelog(folder.resolve("User/__partition=" + partition), duck, json)) {
      long start = changelog.next();
      for (Change change : changes) {
        changelog.add(changelog.next(), change);
      }
      changelog.finish();
      return start;
    }
  }

  private List<String> names(String view) throws Exception {
    try (Lake lake = Lake.open(folder)) {
      return Answers.query(lake, "SELECT name FROM " + view + " ORDER BY 1").stream()
          .skip(1)
          .map(row -> row.get(0))
          .toList();
    }
  }

  /** Returns the bytes of all files, and the rows that DuckDB reads from each. */
  private String content() throws Exception {
    var text = new StringBuilder();
    try (Lake lake = Lake.open(folder)) {
      for (Path file : files()) {
        text.append(Files.readString(file, ISO_8859_1));
        if (file.toString().endsWith(".parquet")) {
          text.append(Answers.query(lake, "FROM " + Sql.text(file.toString())));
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

  private ConsumerRecord<byte[], byte[]> record(String docId, byte[] value) {
    return new ConsumerRecord<>(
        "p.User", 0, seq, ("{\"docID\":\"" + docId + "\"}").getBytes(UTF_8), value);
  }

  private Change change(String docId, String name) {
    return Records.change(event(docId, name));
  }

  private Change erasure(String docId) {
    return marked(event(docId, null), "defradb.erased");
  }

  private Change marked(ConsumerRecord<byte[], byte[]> record, String header) {
    record.headers().add(header, "true".getBytes(UTF_8));
    return Records.change(record);
  }

  private List<Path> files() throws IOException {
    try (var files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
