package io.defradb.graphql;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Names the recorded tests of the reference that show a wrong result. */
public final class CorrectedRecordings {
  private static final Set<String> NAMES = read();

  private CorrectedRecordings() {}

  public static boolean contains(JsonNode transcript) {
    return NAMES.contains(
        transcript.get("package").asText() + "/" + transcript.get("test").asText());
  }

  private static Set<String> read() {
    try (InputStream list =
        Objects.requireNonNull(
            CorrectedRecordings.class.getResourceAsStream("/golden/corrected-recordings.txt"))) {
      return new String(list.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .collect(Collectors.toSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
