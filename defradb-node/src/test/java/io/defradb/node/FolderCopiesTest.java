package io.defradb.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.erasure.ErasureOrder;
import io.defradb.document.DocId;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FolderCopiesTest {
  private static final String ID = "bae-00000000-0000-5000-8000-000000000001";
  private static final String EXPORT = "{\"User\":[{\"_docID\":\"" + ID + "\",\"name\":\"Ann\"}]}";
  private static final ErasureOrder ORDER =
      new ErasureOrder("id", "User", Instant.parse("2020-01-01T00:00:00Z"), List.of(new DocId(ID)));

  @TempDir Path root;
  private FolderCopies copies;

  @BeforeEach
  void create() {
    copies = new FolderCopies(TestNodes.onDisk(root), 3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a/b/c/d/e/f/g/users.json", "users.json.1", "users.bak", "users.gz", "users.zip"})
  void givenAnExportOfAnyNameAndDepth_thenItCountsUntilItIsDeleted(String name) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    try (OutputStream out = open(file)) {
      out.write(EXPORT.getBytes(UTF_8));
    }

    assertThat(copies.find(ORDER).orElseThrow()).contains(name + " has the documents");
    Files.delete(file);
    assertThat(copies.find(ORDER)).isEmpty();
  }

  @Test
  void givenALogAndAnExportOfOtherDocuments_thenNeitherCounts() throws IOException {
    Files.writeString(root.resolve("node.log"), "Merged the document " + ID);
    Files.writeString(root.resolve("users.json"), EXPORT.replace("001", "002"));

    assertThat(copies.find(ORDER)).isEmpty();
  }

  @Test
  void givenAFileThatCannotBeRead_thenItIsNamed() throws IOException {
    Files.writeString(root.resolve("users.gz"), EXPORT);

    assertThat(copies.find(ORDER).orElseThrow()).contains("cannot read", "users.gz");
  }

  @Test
  void givenTooManyFiles_thenTheLimitIsNamed() throws IOException {
    for (int i = 0; i < 4; i++) {
      Files.createFile(root.resolve("file" + i));
    }

    assertThat(copies.find(ORDER).orElseThrow()).contains("only 3 files");
  }

  @Test
  void givenAnOrderThatArrivesLate_thenOnlyABackupAfterItsErasureIsHarmless() throws IOException {
    Path backup = Files.createFile(root.resolve("node.tar.gz"));
    assertThat(copies.find(ORDER).orElseThrow()).contains("node.tar.gz");

    Files.setLastModifiedTime(backup, FileTime.from(Instant.now().plusSeconds(1)));
    assertThat(copies.find(ORDER)).isEmpty();
  }

  private static OutputStream open(Path file) throws IOException {
    OutputStream out = Files.newOutputStream(file);
    if (file.toString().endsWith(".zip")) {
      var zip = new ZipOutputStream(out);
      zip.putNextEntry(new ZipEntry("users.json"));
      return zip;
    }
    return file.toString().endsWith(".gz") ? new GZIPOutputStream(out) : out;
  }
}
