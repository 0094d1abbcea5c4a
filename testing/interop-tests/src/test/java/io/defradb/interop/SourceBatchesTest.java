package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceBatchesTest {
  @Test
  void givenAFullQueue_whenPolled_thenNoBatchIsFarAboveTheBatchSize(@TempDir Path folder)
      throws Exception {
    try (var topic = new ChangeTopic(folder, Map.of("max.batch.size", "10"))) {
      topic.mutate("create_User(input: {age: -1}) { _docID }");
      topic.take(1);
      for (int age = 0; age < 60; age++) {
        topic.mutate("create_User(input: {age: " + age + "}) { _docID }");
      }

      for (int taken = 0; taken < 60; ) {
        int batch = topic.poll().size();
        assertThat(batch).isLessThanOrEqualTo(15);
        taken += batch;
      }
    }
  }
}
