package io.defradb.node.backup;

import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.InProcessCli;
import io.defradb.http.login.LoginSettings;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.TestNodes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Determines which files a node may read and write for backup requests. */
@Tag("slow")
class BackupPlacesTest {
  @TempDir Path folder;

  private DefraNode start(@Nullable Path backups) throws Exception {
    NodeConfig usual = TestNodes.onDisk(folder.resolve("node"));
    var api =
        new NodeConfig.Api(
            "127.0.0.1",
            0,
            List.of(),
            null,
            true,
            List.of(),
            NodeConfig.Api.QUERY_TIMEOUT,
            backups,
            List.of(),
            LoginSettings.OPTIONAL,
            null,
            NodeConfig.Api.SLOW_QUERY);
    DefraNode node =
        DefraNode.start(
            new NodeConfig(
                usual.rootDirectory(),
                api,
                usual.store(),
                usual.keys(),
                usual.net(),
                usual.acp(),
                5,
                true,
                null));
    sendRequest(node, "POST", "/api/v0/schema", "type Note { Text: String }");
    sendRequest(node, "POST", "/api/v0/collections/Note", "{\"Text\":\"a\"}");
    return node;
  }

  private static String backup(DefraNode node, String way, String file) throws Exception {
    return sendRequest(node, "POST", "/api/v0/backup/" + way, "{\"filepath\":\"" + file + "\"}")
        .body();
  }

  @ParameterizedTest
  @ValueSource(strings = {"keys/encryption-key", "data/new.json", "new.json", "data/../new.json"})
  void givenTheNodesOwnFolder_whenExported_thenItIsRefusedAndNothingChanges(String name)
      throws Exception {
    Path target = folder.resolve("node").resolve(name);
    try (DefraNode node = start(null)) {
      byte[] former = Files.exists(target) ? Files.readAllBytes(target) : null;
      assertThat(backup(node, "export", target.toString())).contains("the node's own folder");
      Path link = Files.createSymbolicLink(folder.resolve("link"), target.getParent());
      assertThat(backup(node, "export", link.resolve(target.getFileName()).toString()))
          .contains("the node's own folder");
      assertThat(Files.exists(target) ? Files.readAllBytes(target) : null).isEqualTo(former);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "text",
        "[1]",
        "{\"User\":1}",
        "{\"User\":[{\"name\":\"a\"}]}",
        "{\"User\":[1]}",
        "{\"User\":[]} more"
      })
  void givenAFileOfAnother_whenExported_thenItStays(String text) throws Exception {
    Path file = Files.writeString(folder.resolve("settings.json"), text);
    try (DefraNode node = start(null)) {
      assertThat(backup(node, "export", file.toString()))
          .contains("the file exists and is not a backup");
      assertThat(Files.readString(file)).isEqualTo(text);
    }
  }

  @Test
  void givenAFormerBackupOrAnEmptyFile_whenExported_thenItIsReplaced() throws Exception {
    Path file = Files.createFile(folder.resolve("backup"));
    String history = "{\"filepath\":\"" + file + "\",\"history\":true}";
    try (DefraNode node = start(null)) {
      for (int i = 0; i < 2; i++) {
        assertThat(backup(node, "export", file.toString())).isEmpty();
        assertThat(Files.readString(file)).startsWith("{\"Note\":[{\"Text\":\"a\",\"_docID\"");
        assertThat(sendRequest(node, "POST", "/api/v0/backup/export", history).body()).isEmpty();
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).contains("defradb-history");
      }
    }
  }

  @Test
  void givenAFolderForBackups_thenEverythingStaysThere() throws Exception {
    Path backups = Files.createDirectory(folder.resolve("backups"));
    Path outside = folder.resolve("outside.json");
    try (DefraNode node = start(backups)) {
      assertThat(backup(node, "export", "a.json")).isEmpty();
      assertThat(backup(node, "export", backups.resolve("b.json").toString())).isEmpty();
      assertThat(backup(node, "export", outside.toString())).contains("--backup-dir");
      assertThat(backup(node, "export", "../outside.json")).contains("--backup-dir");
      Files.copy(backups.resolve("a.json"), outside);
      assertThat(backup(node, "import", outside.toString())).contains("--backup-dir");
      assertThat(backup(node, "import", "a.json")).isEmpty();
    }
    try (var made = Files.list(backups)) {
      assertThat(made.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrder("a.json", "b.json");
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void givenAStoreAndABackup_thenNoOtherAccountReadsThem() throws Exception {
    Path data = folder.resolve("node/data");
    Files.createDirectories(data);
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path file = folder.resolve("backup.json");
    try (DefraNode node = start(null)) {
      backup(node, "export", file.toString());
    }
    assertThat(permissions(data)).isEqualTo("rwxr-x---"); // a group remains unchanged
    assertThat(permissions(file)).isEqualTo("rw-------");
    assertThat(permissions(folder.resolve("node/keys"))).isEqualTo("rwx------");
  }

  private static String permissions(Path file) throws Exception {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void givenAnExportOutsideTheRoot_thenAnErasureNamesItUntilItIsDeleted() throws Exception {
    Path file = folder.toRealPath().resolve("notes.json");
    try (DefraNode node = start(null)) {
      backup(node, "export", file.toString());
      InProcessCli cli = BackedUpNode.cli(folder, node);
      String order =
          cli.run("client erase -y -c Note --filter {Text:{_ne:null}}")
              .json()
              .findValue("order")
              .asText();
      Callable<JsonNode> status = () -> cli.run("client erase status " + order).json();

      assertThat(await().until(status, it -> it.get("complete").asBoolean()).toString())
          .contains("outside the node's folder", file.toString());
      Files.delete(file);
      assertThat(status.call().toString()).doesNotContain("outside");
    }
  }
}
