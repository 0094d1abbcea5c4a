package io.defradb.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.restore.BackupTimes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds backups to a target when runs overlap or clocks differ. */
class BackupWriterTest {
  private static final Instant TIME = Instant.parse("2026-03-01T12:00:00Z");

  private BackupRepository repository;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    repository = new BackupRepository(FolderTarget.forWriting(folder));
  }

  @AfterEach
  void close() throws IOException {
    repository.target().close();
  }

  @Test
  void givenARunThatAnotherHasOvertaken_thenItAddsNoBackup() throws IOException {
    BackupWriter slow = begin();
    finish(begin(), TIME.plusSeconds(1));

    assertThatThrownBy(() -> finish(slow, TIME)).hasMessageContaining("another run");
    assertThat(repository.names()).containsOnlyKeys(1);
  }

  @Test
  void givenACommandWhoseClockIsAhead_thenYoungBackupsStay() throws IOException {
    finish(begin(), TIME.minus(Duration.ofDays(31)));
    finish(begin(), TIME.minusSeconds(1));
    BackupManifest newest = finish(begin(), TIME);

    assertThat(
            new KeepRule(1, Duration.ofDays(30), keys -> false)
                .apply(
                    repository,
                    new StoredChunks(repository, bytes -> {}),
                    newest,
                    TIME.plus(Duration.ofDays(400)),
                    warning -> {}))
        .containsExactly(1);
  }

  private BackupWriter begin() throws IOException {
    return new BackupWriter(
        repository,
        new StoredChunks(repository, bytes -> {}),
        repository.all(damage -> {}),
        false,
        false,
        bytes -> {});
  }

  private static BackupManifest finish(BackupWriter writer, Instant time) throws IOException {
    var manifest =
        new BackupManifest(
            time,
            false,
            "store",
            "feed",
            1,
            1,
            false,
            BackupKeys.of(Map.of()),
            "",
            List.of(),
            List.of(),
            List.of());
    var header = new BackupHeader(manifest, new TreeMap<>(), Map.of(), BackupTimes.UNKNOWN);
    return writer
        .write(new ByteArrayInputStream(header.encode()), null, new SecureRandom())
        .manifest();
  }
}
