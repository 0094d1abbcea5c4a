package io.defradb.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.backup.TarTarget;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.document.DocId;
import io.defradb.http.endpoint.backup.WrittenExports;
import io.defradb.node.testing.TestNodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FolderCopiesTest {
  private static final String ID = "bae-00000000-0000-5000-8000-000000000001";
  private static final String EXPORT = "{\"User\":[{\"_docID\":\"" + ID + "\",\"name\":\"Ann\"}]}";
  private static final String MANIFEST = "00000001-0123456789abcdef.json";
  private static final String CHUNK = "ab".repeat(32);
  private static final ErasureOrder ORDER =
      new ErasureOrder("id", "User", Instant.parse("2020-01-01T00:00:00Z"), List.of(new DocId(ID)));

  @TempDir Path root;
  private FolderCopies copies;

  @BeforeEach
  void create() {
    copies =
        new FolderCopies(
            TestNodes.onDisk(root), new WrittenExports(root), any -> List.of("name", "zipCode"), 3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a/b/c/d/e/f/g/users.json",
        "users.json.1",
        "users.bak",
        "users.gz",
        "users.zip",
        "users.tar",
        "users.tar.gz"
      })
  void givenAnExportOfAnyNameAndDepth_thenItCountsUntilItIsDeleted(String name) throws IOException {
    Path file = write(name, pack(name, "users.json", EXPORT.getBytes(UTF_8)));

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

  @ParameterizedTest
  @ValueSource(strings = {"node.tar", "node.tar.gz", "node.zip", MANIFEST})
  void givenAnOrderThatArrivesLate_thenOnlyABackupAfterItsErasureIsHarmless(String name)
      throws IOException {
    Path backup = write(name, pack(name, MANIFEST, manifest("2021")));
    assertThat(copies.find(ORDER).orElseThrow()).contains("the backup " + backup.toRealPath());

    Files.setLastModifiedTime(backup, FileTime.from(Instant.now().plusSeconds(60)));
    assertThat(copies.find(ORDER)).as("the file was only copied").isPresent();

    write(name, pack(name, MANIFEST, manifest("2999")));
    assertThat(copies.find(ORDER)).isEmpty();
  }

  @Test
  void givenALinkToAnotherDisk_thenItsExportCounts(@TempDir Path disk) throws IOException {
    Files.createSymbolicLink(root.resolve("backups"), disk);
    Files.createSymbolicLink(disk.resolve("loop"), root);
    assertThat(copies.find(ORDER)).isEmpty();

    Files.writeString(disk.resolve("users.json"), EXPORT);
    assertThat(copies.find(ORDER).orElseThrow()).contains("users.json has the documents");
  }

  @Test
  void givenAChunk_thenItCountsUnlessALaterBackupUsesIt() throws IOException {
    write("chunks/" + CHUNK, new byte[100]);
    Path later = write(MANIFEST, manifest("2999"));
    assertThat(copies.find(ORDER)).isEmpty();

    Files.delete(later);
    assertThat(copies.find(ORDER).orElseThrow()).contains(CHUNK, "deleted or unfinished backup");
  }

  @ParameterizedTest
  @CsvSource({"zip,data/CURRENT", "tar,000012.sst", "tar.gz,data/CURRENT", "zip.gz,CURRENT"})
  void givenAnArchiveOfAStoreUnderAnyName_thenItCounts(String format, String entry)
      throws IOException {
    write("old", pack("." + format, entry, new byte[100]));

    assertThat(copies.find(ORDER).orElseThrow()).containsPattern("the store in .*old may have");
  }

  @ParameterizedTest
  @CsvSource({
    "old.tar.xz,x",
    "users.xlsx,x",
    "old,Salted__",
    "old.bak,BZh91AY&SY",
    "app.db,SQLite format 3",
    "shop,PGDMP"
  })
  void givenAFormatThatIsNotSearched_thenItCountsWhateverItsTime(String name, String head)
      throws IOException {
    Path file = write(name, (head + " ".repeat(100)).getBytes(UTF_8));
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(60)));

    assertThat(copies.find(ORDER).orElseThrow()).contains("cannot search", name);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "users.csv|UTF-8|Ann,10115",
        "users.txt|UTF-16|Name;Zip Code~Ann;10115~Bob;10117",
        "users.jsonl|UTF-8|{'name':'Ann'}",
        "shop.sql|UTF-8|-- dump~INSERT INTO people VALUES ('Ann', 10115);",
        "shop|UTF-8|SET a = 0;~COPY public.people (n, z) FROM stdin;~Ann 10115",
        "result|UTF-8|{'data':{'User':[{'name':'Ann','zipCode':'10115'}]}}"
      })
  void givenAnExportWithoutDocIds_thenItCounts(String name, String charset, String text)
      throws IOException {
    write(name, text.replace('\'', '"').replace('~', '\n').getBytes(charset));

    assertThat(copies.find(ORDER).orElseThrow()).contains(name + " has no DocIDs");
  }

  @Test
  void givenOtherRowsOtherJsonAndACompressedLog_thenNoneCounts() throws IOException {
    Files.writeString(root.resolve("users.csv"), "name,_docID\nBob," + ID.replace("001", "002"));
    Files.writeString(
        root.resolve("lens.json"), "{\"name\":\"a\",\"path\":\"b\",\"inverse\":true}");
    write("node.log.1.xz", new byte[100]);

    assertThat(copies.find(ORDER)).isEmpty();
  }

  private static byte[] manifest(String year) {
    return "{\"version\":1,\"time\":\"%s-01-01T00:00:00Z\",\"chunks\":[\"%s\"]}"
        .formatted(year, CHUNK)
        .getBytes(UTF_8);
  }

  private Path write(String name, byte[] content) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.write(root.resolve(name), content);
  }

  /** Returns the content in the formats that the endings of a file's name stand for. */
  private static byte[] pack(String name, String entry, byte[] content) throws IOException {
    var bytes = new ByteArrayOutputStream();
    if (name.endsWith(".gz")) {
      try (var gzip = new GZIPOutputStream(bytes)) {
        gzip.write(pack(name.substring(0, name.length() - 3), entry, content));
      }
    } else if (name.endsWith(".zip")) {
      try (var zip = new ZipOutputStream(bytes)) {
        zip.putNextEntry(new ZipEntry(entry));
        zip.write(content);
      }
    } else if (name.endsWith(".tar")) {
      new TarTarget(bytes, Instant.EPOCH).put(entry, content);
      bytes.write(new byte[1024]);
    } else {
      return content;
    }
    return bytes.toByteArray();
  }
}
