package io.defradb.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Collections, folders, fields and values whose names or characters have a special meaning. */
@Tag("slow")
class LakeNamesTest {
  private final ObjectMapper json = new ObjectMapper();
  @TempDir Path temporary;

  @Test
  void givenNamesThatSqlDoesNotDistinguish_whenQueried_thenEachCollectionHasViewsOfItsOwn()
      throws Exception {
    for (String collection : List.of("note", "Note_changes", "Note", "NOTE_2")) {
      write(temporary.resolve(collection), Map.of("of", collection));
    }
    try (Lake lake = Lake.open(temporary)) {
      for (String collection : lake.collections()) {
        assertThat(Answers.documents(lake, collection))
            .containsExactly("{\"_docID\":\"a\",\"of\":\"" + collection + "\"}");
      }
      assertThat(Answers.query(lake, "SELECT of FROM Note").get(1)).containsExactly("Note");
      assertThat(Answers.query(lake, "SELECT of FROM Note_changes").get(1))
          .containsExactly("Note_changes");
      assertThat(Answers.query(lake, "SELECT of, __op FROM Note_changes_2").get(1))
          .containsExactly("Note", "c");
      assertThat(Answers.query(lake, "SELECT of FROM note_3").get(1)).containsExactly("note");
      assertThat(lake.notes()).hasSize(2).allMatch(note -> note.lines().count() == 1);
      assertThat(lake.notes()).anyMatch(note -> note.contains("\"note_3\""));
    }
  }

  @Test
  void givenNamesWithoutAConflict_whenNamed_thenTheyAreTheUsualOnes() {
    assertThat(ViewNames.of(List.of("Note_changes", "User")))
        .isEqualTo(
            Map.of(
                "Note_changes", new ViewNames("Note_changes", "Note_changes_changes"),
                "User", new ViewNames("User", "User_changes")));
    assertThat(ViewNames.of(List.of("b", "B", "b_changes")))
        .isEqualTo(ViewNames.of(List.of("b_changes", "B", "b")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"[3]", "a*b?", "it's \"so\"", "100% sure %20", "env=prod/x", "{a,b}", "a\\b", "~"})
  void givenAFolderWithCharactersOfPatterns_whenWrittenAndQueried_thenTheDocumentsAreTheirs(
      String folder) throws Exception {
    Path lake = temporary.resolve(folder);
    write(lake.resolve("Note"), Map.of("env", "of the document", "x", "1"));
    write(lake.resolve("Note"), Map.of("env", "later", "x", "2"));
    try (Lake open = Lake.open(lake)) {
      assertThat(Answers.query(open, "SELECT env, x, __partition FROM Note_changes ORDER BY x"))
          .containsExactly(
              List.of("env", "x", "__partition"),
              List.of("of the document", "1", "0"),
              List.of("later", "2", "0"));
      assertThat(json.readTree(Answers.documents(open, "Note").get(0)).size()).isEqualTo(3);
      assertThat(open.notes()).isEmpty();
    }
  }

  @Test
  void givenFieldsNamedAsTheEventsOwn_whenQueried_thenBothAreThere() throws Exception {
    write(
        temporary.resolve("Note"),
        Map.of("__op", "mine", "__SEQ", "my seq", "__partition", "my part", "select", "a word"));
    try (Lake open = Lake.open(temporary)) {
      assertThat(
              Answers.query(
                  open,
                  "SELECT __op, __seq, __partition, _____op, _____SEQ, _____partition, \"select\""
                      + " FROM Note_changes"))
          .last()
          .isEqualTo(List.of("c", "0", "0", "mine", "my seq", "my part", "a word"));
      assertThat(Answers.documents(open, "Note"))
          .singleElement()
          .asString()
          .contains("mine", "a word");
    }
  }

  @Test
  void givenAFileThatCannotBeRead_whenQueried_thenTheOtherCollectionsAnswer() throws Exception {
    write(temporary.resolve("Note"), Map.of("of", "Note"));
    Path broken = Files.createDirectories(temporary.resolve("Other/__partition=0"));
    Files.writeString(broken.resolve("0.parquet"), "no Parquet at all");
    try (Lake open = Lake.open(temporary)) {
      assertThat(Answers.documents(open, "Note")).hasSize(1);
      assertThat(open.notes()).singleElement().asString().contains("Other");
      assertThatThrownBy(() -> Answers.documents(open, "Other")).hasMessageContaining("0.parquet");
    }
  }

  @Test
  void givenValuesWithLineBreaksAndControls_whenPrinted_thenARowIsALineAndCsvIsExact()
      throws Exception {
    String value = "line 1\nline 2\tx\u001b[31m\u009b\r, \"q\" \\n é";
    write(temporary.resolve("Note"), Map.of("text", value));
    String sql = "SELECT text, NULL AS a, '' AS b, 2 AS c FROM Note";
    assertThat(run("sql", "--dir", temporary.toString(), sql))
        .isEqualTo(
            "text\ta\tb\tc\n" + "line 1\\nline 2\\tx\\u001b[31m\\u009b\\r, \"q\" \\n é\t\t\t2\n");
    assertThat(run("sql", "--dir", temporary.toString(), "--format", "csv", sql))
        .isEqualTo("text,a,b,c\n\"" + value.replace("\"", "\"\"") + "\",,\"\",2\n");
    String document = run("documents", "--dir", temporary.toString(), "Note");
    assertThat(document.lines()).hasSize(1);
    assertThat(document.strip()).matches("[^\\p{Cntrl}\\u0080-\\u009f]*");
    assertThat(json.readTree(document).path("text").asText()).isEqualTo(value);
  }

  private static String run(String... arguments) {
    var out = new StringWriter();
    var command = LakeCommand.commandLine().setOut(new PrintWriter(out));
    assertThat(command.execute(arguments)).isZero();
    command.getOut().flush();
    return out.toString();
  }

  /** Writes a file with one document, whose fields are texts. */
  private void write(Path collection, Map<String, String> document) throws Exception {
    ObjectNode event = json.createObjectNode();
    ArrayNode fields =
        event
            .putObject("schema")
            .putArray("fields")
            .addObject()
            .put("field", "after")
            .putArray("fields");
    document.keySet().stream()
        .sorted()
        .forEach(name -> fields.addObject().put("type", "string").put("field", name));
    ObjectNode payload = event.putObject("payload").put("op", "c").put("ts_ms", 1);
    payload.set("after", json.valueToTree(document));
    try (Connection duck = Lake.memory();
        var changelog = new Changelog(collection.resolve("__partition=0"), duck, json)) {
      long offset = changelog.next();
      payload.putObject("source").put("docID", "a").put("feedId", "f").put("seq", offset);
      byte[] value = json.writeValueAsBytes(event);
      changelog.add(
          offset, Records.change(new ConsumerRecord<>("t", 0, offset, new byte[0], value)));
      changelog.finish();
    }
  }
}
