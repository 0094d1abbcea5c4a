package io.defradb.node.outage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Runs system programs, and the Python scripts of this package. */
final class Programs {
  private Programs() {}

  /** The exit code and all output of a program. */
  record Result(int exit, String output) {
    String ok() {
      assertThat(exit).as(output).isZero();
      return output;
    }
  }

  static Result run(String... words) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Result(process.waitFor(), output.strip());
  }

  /** Returns the output of a script that must succeed. */
  static String python(String script, List<String> arguments)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(List.of("python3", "-c"));
    try (InputStream source = Programs.class.getResourceAsStream("/outage/" + script)) {
      words.add(new String(Objects.requireNonNull(source).readAllBytes(), StandardCharsets.UTF_8));
    }
    words.addAll(arguments);
    return run(words.toArray(String[]::new)).ok();
  }
}
