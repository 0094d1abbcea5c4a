package io.defradb.node.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.testing.Findings;
import io.defradb.testing.Seeds;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Runs random histories of schema changes with data, and compares the node with a model after each
 * step. {@code -Dschema.seeds=200} runs more histories, and {@code -Dschema.seed=17} runs one.
 */
@Tag("long")
class SchemaHistoriesTest {

  private static final int STEPS = 40;

  @ParameterizedTest(name = "seed {0}")
  @Seeds(name = "schema", count = 2)
  void givenARandomHistory_whenEachStepIsTaken_thenAllDataReadCorrectly(
      long seed, @TempDir Path root) throws Exception {
    try (var node = new SchemaClient(root)) {
      var history = new SchemaHistory(node, new SplittableRandom(seed).nextLong());
      for (int step = 0; step < STEPS; step++) {
        history.step();
      }
      assertThat(node.send("POST", "/storage/verify", "").body()).endsWith(Findings.NONE);
    }
  }
}
