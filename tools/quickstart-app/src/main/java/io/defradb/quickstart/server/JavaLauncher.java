package io.defradb.quickstart.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command lines of the quickstart's Java servers. */
public final class JavaLauncher {
  private JavaLauncher() {}

  /** Returns a modifiable command for this JDK that allows native libraries and {@code Unsafe}. */
  public static List<String> command(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(List.of(arguments));
    return command;
  }
}
