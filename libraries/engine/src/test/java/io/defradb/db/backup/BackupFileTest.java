package io.defradb.db.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {
  @TempDir Path own;
  @TempDir Path backups;

  private void export(BackupFile.Content content) {
    new BackupFile(backups.resolve("all.json")).write(content, new UnfinishedExports(own));
  }

  /** Leaves the files of an export that is killed. */
  private void killExport() throws IOException {
    Files.writeString(new UnfinishedExports(own).begin(backups.resolve("all.json"), 7), "{");
  }

  @Test
  void givenAnEarlierBackup_whenAnExportFails_thenOnlyThatBackupRemains() throws IOException {
    Path earlier = Files.writeString(backups.resolve("all.json"), "{}");

    assertThatThrownBy(() ->
            export(out -> {
              out.write(new byte[100_000]);
              throw new IOException("No space left on device");
            }))
        .hasMessageContaining("no space left on device");

    assertThat(earlier).hasContent("{}");
    assertThat(backups.toFile().list()).containsExactly("all.json");
    assertThat(own).isEmptyDirectory();
  }

  @Test
  void givenAKilledExport_whenTheDatabaseStarts_thenItsFilesAreDeleted() throws IOException {
    killExport();

    new UnfinishedExports(own).deleteAbandoned();

    assertThat(backups).isEmptyDirectory();
    assertThat(own).isEmptyDirectory();
  }

  @Test
  void givenAKilledExport_whenItIsRepeated_thenItsFileIsDeleted() throws IOException {
    killExport();

    export(out -> new BackupWarnings(false));

    assertThat(backups.toFile().list()).containsExactly("all.json");
  }

  @Test
  void givenARunningExport_whenOthersCleanUp_thenItCompletes() throws IOException {
    export(out -> {
      out.write(new byte[100_000]);
      new UnfinishedExports(own).deleteAbandoned();
      export(another -> new BackupWarnings(false));
      return new BackupWarnings(false);
    });

    assertThat(backups.resolve("all.json")).hasSize(100_000);
  }
}
