package io.defradb.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.InProcessCli;
import io.defradb.node.testing.BackedUpNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates and opens backups with a passphrase that the syntax of the secret file would alter. */
@Tag("long")
class BackupPassphraseTest {
  private static final String VARIABLE = "DEFRA_BACKUP_PASSPHRASE";
  private static final String KEPT = "t7Rq$K9-wz4L";
  private static final String CREATE = "backup create target --rootdir node --include-keys";
  private static final String VERIFY = "backup verify target --rootdir other";

  @TempDir Path folder;

  @Test
  void givenAnUndefinedVariable_whenCreating_thenItIsRejectedUntilItIsQuoted() throws Exception {
    try (var source = new BackedUpNode(folder, "type Item { n: Int }")) {
      InProcessCli fromFile = source.cli.with(VARIABLE, "");
      Files.writeString(folder.resolve(".env"), VARIABLE + "=" + KEPT + "\n");
      assertThat(fromFile.run(CREATE).error())
          .contains(VARIABLE + " in .env", "single quotes")
          .doesNotContain("t7Rq", "K9", "wz4L");

      Files.writeString(folder.resolve(".env"), VARIABLE + "='" + KEPT + "'\r\n");
      fromFile.run(CREATE).ok();
      assertThat(source.cli.with(VARIABLE, KEPT).run(VERIFY).ok().err()).doesNotContain(VARIABLE);
    }
  }

  @Test
  void givenCharactersThatPaperDoesNotShow_whenCreating_thenAWarningNamesThem() throws Exception {
    try (var source = new BackedUpNode(folder, "type Item { n: Int }")) {
      for (String pasted : new String[] {"correct\u00a0horse staple", "cafe\u0301 horse staple"}) {
        String create = CREATE.replace("target", "target" + pasted.length());
        assertThat(source.cli.with(VARIABLE, pasted).run(create).ok().err())
            .contains("you could not type from a printed copy");
      }
      assertThat(source.cli.with(VARIABLE, "caf\u00e9 horse staple").run(CREATE).ok().err())
          .doesNotContain("printed copy");
    }
  }

  @Test
  void givenABackupUnderTheShortenedPassphrase_whenOpenedWithTheKeptOne_thenAWarningSaysWhatToDo()
      throws Exception {
    try (var source = new BackedUpNode(folder, "type Item { n: Int }")) {
      source.cli.with(VARIABLE, "t7Rq-wz4L").run(CREATE).ok();
      Files.writeString(folder.resolve(".env"), VARIABLE + "=" + KEPT + "\n");

      for (String inEnvironment : new String[] {KEPT, ""}) {
        assertThat(source.cli.with(VARIABLE, inEnvironment).run(VERIFY).ok().err())
            .contains("Create a new backup")
            .doesNotContain("t7Rq", "K9", "wz4L");
      }
    }
  }
}
