package io.defradb.cli;

import io.defradb.cli.command.Console;
import io.defradb.cli.command.Dispatcher;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** Runs a command of {@code defradb} in the process of the test. */
public final class InProcessCommand {
  private InProcessCommand() {}

  /** Returns the output. Throws {@code IllegalStateException} with the command's error. */
  public static String run(Map<String, String> environment, Path folder, String... words) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var console =
        new Console(
            InputStream.nullInputStream(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            environment,
            folder);
    if (new Dispatcher(Main.root()).run(console, words) != 0) {
      throw new IllegalStateException(err.toString(StandardCharsets.UTF_8));
    }
    return out.toString(StandardCharsets.UTF_8);
  }
}
