package io.defradb.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.account.Reason;
import io.defradb.replication.Note;
import io.defradb.replication.Problem;
import io.defradb.replication.WarningCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StatusPageTest {
  @Test
  void givenTheCausesOfAStatus_thenTheManualHasAnEntryForEach() throws IOException {
    Stream<String> labels =
        Stream.concat(
            Stream.of(Reason.values()).map(Reason::label),
            Stream.<WarningCause>concat(Stream.of(Problem.Cause.values()), Stream.of(Note.values()))
                .map(WarningCause::label));

    assertThat(Files.readAllLines(Path.of("../../docs/reference/status.md")))
        .filteredOn(line -> line.startsWith("#"))
        .map(line -> line.replaceAll("[#` ]", ""))
        .containsAll(labels.toList());
  }
}
