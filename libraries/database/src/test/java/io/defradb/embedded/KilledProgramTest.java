package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class KilledProgramTest {
  private static final int DOCUMENTS = 300;

  @TempDir Path folder;

  @Test
  void givenAProgramThatWrites_whenItIsKilled_thenEveryStoredDocumentIsThere() throws Exception {
    Process program = JavaProgram.start(folder, KilledProgram.class.getName());
    List<String> stored = new ArrayList<>();
    try (var lines =
        new BufferedReader(
            new InputStreamReader(program.getInputStream(), StandardCharsets.US_ASCII))) {
      while (stored.size() < DOCUMENTS) {
        stored.add(lines.readLine());
      }
      program.destroyForcibly().waitFor();
    }

    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder.resolve("data"))) {
      DocumentCollection readings = database.collection("Reading");
      assertThat(stored).allMatch(id -> readings.get(id).isPresent());
    }
  }
}
