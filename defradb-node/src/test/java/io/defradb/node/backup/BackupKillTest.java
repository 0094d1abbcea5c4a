package io.defradb.node.backup;

import static io.defradb.node.testing.BackedUpNode.ask;
import static io.defradb.node.testing.BackedUpNode.files;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.InProcessCli;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.testing.JavaCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills backups and restores. {@code -Dbackup.kills=N} runs more rounds. */
@Tag("long")
class BackupKillTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path folder;

  @Test
  void givenKillsAtRandomMoments_thenEveryListedBackupAndEveryStartedNodeIsComplete()
      throws Exception {
    try (var source = new BackedUpNode(folder, "type Item { n: Int }")) {
      source.addItems(1, 200);
      source.cli.run("backup create target").ok();
      for (int round = 1; round <= Integer.getInteger("backup.kills", 1); round++) {
        var random = new Random(round);
        source.addItems(200 + round, 200 + round);
        Path incoming = folder.resolve("target/chunks");
        FileTime before = Files.getLastModifiedTime(incoming);
        kill(
            source.cli,
            "backup create target --full --keep 1",
            () -> !Files.getLastModifiedTime(incoming).equals(before),
            round == 1 ? 0 : random.nextInt(250));
        for (JsonNode listed : source.cli.run("backup list target").json()) {
          source
              .cli
              .run("backup verify target --rootdir node --backup " + listed.get("backup"))
              .ok();
        }
        source.cli.run("backup create target --keep 2").ok();

        String root = "restored-" + round;
        String restore = "backup restore target --rootdir " + root;
        Path staging = folder.resolve(root).resolve("data/restoring");
        source.copyKeys(root);
        kill(
            source.cli,
            restore,
            () -> Files.exists(staging),
            round == 1 ? 0 : random.nextInt(3000));
        if (Files.exists(staging)) {
          assertThatThrownBy(() -> source.start(root)).hasMessageContaining("was interrupted");
          source.cli.run(restore).ok();
        }
        try (DefraNode restored = source.start(root)) {
          assertThat(ask(restored, "{_count(Item:{})}")).contains(":" + (200 + round) + "}");
        }
      }
      await()
          .atMost(PATIENCE)
          .until(() -> files(folder.resolve("node/data/checkpoints")).isEmpty());
    }
  }

  /** Runs a command as a process, and kills it some time after it has begun to write. */
  private void kill(InProcessCli cli, String words, Callable<Boolean> hasBegun, int delayMillis)
      throws Exception {
    List<String> command =
        JavaCommand.of(
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + folder,
            "-cp",
            System.getProperty("java.class.path"),
            "io.defradb.cli.Main");
    command.addAll(List.of(words.split(" ")));
    var builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().putAll(cli.with("HOME", folder.toString()).variables());
    Path log = folder.resolve("killed.log");
    Process process = builder.redirectOutput(log.toFile()).start();
    try {
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(2))
          .until(() -> hasBegun.call() || !process.isAlive());
      if (process.waitFor(delayMillis, TimeUnit.MILLISECONDS)) {
        assertThat(process.exitValue()).as(Files.readString(log)).isZero();
      }
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
