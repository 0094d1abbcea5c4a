package io.defradb.node.backup;

import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Effects of backups on files and folders of the node's machine. */
@Tag("slow")
class BackupFilesTest {
  @TempDir Path root;
  @TempDir Path folder;
  private DefraNode node;

  @BeforeEach
  void start() {
    node = DefraNode.start(TestNodes.inMemory(root));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private HttpResponse<String> backup(String way, Path file) throws Exception {
    return sendRequest(node, "POST", "/api/v0/backup/" + way, "{\"filepath\":\"" + file + "\"}");
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void givenAnExportThatFails_whenItEnds_thenNoPartOfItIsLeft() throws Exception {
    Path taken = Files.createDirectory(folder.resolve("taken"));
    Files.createFile(taken.resolve("file"));
    assertThat(backup("export", taken).body()).contains("failed to rename file: rename " + taken);
    assertThat(files()).containsExactly("taken");
  }

  @Test
  void givenAnotherExportToTheSameFile_whenOneEnds_thenTheOthersPartIsUntouched() throws Exception {
    Path part = Files.writeString(folder.resolve("all.json.temp"), "another's");
    assertThat(backup("export", folder.resolve("all.json")).statusCode()).isEqualTo(200);
    assertThat(Files.readString(part)).isEqualTo("another's");
    assertThat(files()).containsExactly("all.json", "all.json.temp");
  }

  /**
   * A device represents everything in a file system that is not a regular file; reading a pipe
   * would never end.
   */
  @Test
  void givenWhatIsNoFile_whenImported_thenItIsRefused() throws Exception {
    assertThat(backup("import", Path.of("/dev/null")).body())
        .contains("failed to open file: open /dev/null: not a regular file");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "UTF-16LE|\ufeff{'T':[{'text':'Müller'}]}|",
        "UTF-8|\ufeff{'T':[{'text':'Müller'}]}|",
        "windows-1252|{'T':[@{'text':'Müller'}]}|not valid UTF-8, probably saved in another"
            + " encoding such as Windows-1252 in line 2",
        "UTF-8|{'T':[{'n':1,@}]}|invalid character '}' looking for beginning of object key string"
            + " in line 2, column 1",
        "UTF-8|{'T':[@{'n':NaN}]}|JSON has no NaN and no infinity in line 2",
        "UTF-8|{'T':[{'n':1}]}@{'U':[{'n':1}]}|unexpected text after the export in line 2, column"
            + " 1",
        "UTF-8|{'T':[{'n':1}]}@x|unexpected text after the export in line 2, column 1",
        "UTF-8|{'T':[{'f':1e400}]}|too large for its type. Field: f, Value: 1E+400",
        "UTF-8|{'T':[{'f':1e99999999999}]}|json: cannot unmarshal number",
        "UTF-8|{'T':[{'n':1.0,'f':7e-05,'text':'Müller'}]}|",
        "UTF-8|{'T':[{'n':1},@{'f':1e-20000}]}|Field: f, Value: 1E-20000. Line: 2",
        "UTF-8|{'T':[{'n':19.99}]}|Field: n, Value: 19.99",
        "UTF-8|{'T':[@{'n':1,'n':2}]}|a key occurs twice in one object: Duplicate field 'n' in line 2",
        "UTF-8|{'T':[{'_docID':'bae-x','n':'1'}]}|value doesn't contain number; it contains string."
            + " Field: n, Value: \\\"1\\\", Expected: an integer of 64 bits. Document: bae-x",
      })
  void givenAFileAsPeopleSaveIt_whenImported_thenItIsReadOrItsErrorHasAPlace(
      String encoding, String text, @Nullable String fault) throws Exception {
    sendRequest(node, "POST", "/api/v0/schema", "type T { n: Int f: Float64 text: String }");
    byte[] saved = text.replace('\'', '"').replace('@', '\n').getBytes(Charset.forName(encoding));
    Path file = Files.write(folder.resolve("saved.json"), saved);
    HttpResponse<String> answer = backup("import", file);
    if (fault == null) {
      assertThat(answer.statusCode()).isEqualTo(200);
      assertThat(TestNodes.graphql(node, "{T{text}}")).contains("Müller");
    } else {
      assertThat(answer.statusCode()).isEqualTo(400);
      assertThat(answer.body()).contains(fault);
    }
  }

  /** Earlier releases and the reference store any string in a Blob, and export it. */
  @Test
  void givenAnExportedBlobThatIsNotHexadecimal_whenImported_thenItIsKept() throws Exception {
    sendRequest(node, "POST", "/api/v0/schema", "type T { b: Blob }");
    String export = "{'T':[{'_docID':'bae-x','_docIDNew':'bae-x','b':'hello'}]}".replace('\'', '"');

    backup("import", Files.writeString(folder.resolve("old.json"), export));

    assertThat(TestNodes.graphql(node, "{T{b}}")).contains("hello");
  }

  /** Creates a file that exceeds one transaction: three documents of 3 MB, after {@code more}. */
  private Path largeFile(String more) throws Exception {
    assertThat(
            sendRequest(node, "POST", "/api/v0/schema", "type T { n: Int text: String }")
                .statusCode())
        .isEqualTo(200);
    String documents =
        IntStream.range(0, 3)
            .mapToObj(i -> "{\"n\":" + i + ",\"text\":\"" + "x".repeat(3 << 20) + "\"}")
            .collect(Collectors.joining(","));
    return Files.writeString(folder.resolve("large.json"), "{\"T\":[" + documents + more + "]}");
  }

  @Test
  void givenALargeFile_whenImported_thenTheAnswerCountsDocumentsAndARepetitionAddsNone()
      throws Exception {
    Path file = largeFile("");
    assertThat(backup("import", file).body().strip())
        .isEqualTo("{\"documents\":3,\"existing\":0,\"total\":3}");
    assertThat(backup("import", file).body().strip())
        .startsWith("{\"documents\":3,\"existing\":3,\"total\":3,");
  }

  /** Jackson's default limits are 20,000,000 characters for texts and 50,000 for names. */
  @Test
  void givenADocumentWithAVeryLongText_whenExported_thenItIsImported() throws Exception {
    sendRequest(node, "POST", "/api/v0/schema", "type T { text: String j: JSON }");
    String name = "n".repeat(60_000);
    String document = "{\"text\":\"" + "x".repeat(20_000_001) + "\",\"j\":{\"" + name + "\":1}}";
    assertThat(sendRequest(node, "POST", "/api/v0/collections/T", document).statusCode())
        .isEqualTo(200);
    Path file = folder.resolve("long.json");
    assertThat(backup("export", file).statusCode()).isEqualTo(200);
    TestNodes.graphql(node, "mutation{delete_T{_docID}}");
    assertThat(backup("import", file).statusCode()).isEqualTo(200);
    String values = "{\"filepath\":\"" + file + "\",\"valuesOnly\":true}";
    assertThat(sendRequest(node, "POST", "/api/v0/backup/import", values).body())
        .startsWith("{\"documents\":1,\"existing\":1,\"total\":1,");
  }

  @ParameterizedTest
  @ValueSource(strings = {",3", "]}{\"T\":["})
  void givenALargeFileThatIsNoExport_whenImported_thenNothingIsStored(String more)
      throws Exception {
    HttpResponse<String> answer = backup("import", largeFile(more));
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
    assertThat(TestNodes.graphql(node, "{T{n}}")).contains("\"T\":[]");
  }

  @Test
  void
      givenALargeFileWithANumberThatNobodyCanHold_whenImported_thenTheResponseSaysThatNothingIsStored()
          throws Exception {
    assertThat(backup("import", largeFile(",{\"n\":1e400}")).body())
        .contains("the import failed and changed nothing", "Field: n, Value: 1E+400");
  }

  @Test
  void givenALargeFileWithAnError_whenImported_thenNothingIsStored() throws Exception {
    Path file = largeFile(",{\"m\":1}");
    String failed = "the import failed and changed nothing: ";
    HttpResponse<String> answer = backup("import", file);
    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains(failed, "the given field does not exist");

    String body = "{\"filepath\":\"" + file + "\",\"progress\":true}";
    String events = sendRequest(node, "POST", "/api/v0/backup/import", body).body();
    assertThat(events).startsWith("data: {\"documents\":").contains("\"error\":\"" + failed);
    assertThat(TestNodes.graphql(node, "{T{n}}")).contains("\"T\":[]");
  }
}
