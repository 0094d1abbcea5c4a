package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LostWritesTest {
  @TempDir Path running;
  @TempDir Path killed;

  @Test
  void givenAMissingLog_whenOpened_thenItIsRejectedUntilTheLossIsAccepted() throws IOException {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(running)) {
      database.addSchema("type Person { name: String }");
    }
    copyWithoutLogs("");
    try (EmbeddedDatabase database = EmbeddedDatabase.open(running)) {
      database.collection("Person").create(Map.of("name", "Ada"));
    }
    copyWithoutLogs("ACKNOWLEDGED");

    assertThatThrownBy(() -> EmbeddedDatabase.open(killed))
        .hasMessageContaining("acceptLostWrites");

    try (var database =
        EmbeddedDatabase.builder().directory(killed).acceptLostWrites(true).open()) {
      assertThat(database.collectionNames()).containsExactly("Person");
      assertThat(database.storeFailure()).isEmpty();
    }
    EmbeddedDatabase.open(killed).close();
  }

  private void copyWithoutLogs(String prefix) throws IOException {
    try (Stream<Path> files = Files.list(running)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (name.startsWith(prefix) && !name.endsWith(".log")) {
          Files.write(killed.resolve(name), Files.readAllBytes(file));
        }
      }
    }
  }
}
