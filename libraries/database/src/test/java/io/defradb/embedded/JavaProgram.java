package io.defradb.embedded;

import io.defradb.testing.JavaCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts Java programs as processes of their own. */
final class JavaProgram {
  private JavaProgram() {}

  /**
   * Starts a program with the classes of this test.
   *
   * @param folder its working folder, which can also have classes
   */
  static Process start(Path folder, String mainClass, String... arguments) throws IOException {
    List<String> command = JavaCommand.of();
    command.add("-XX:TieredStopAtLevel=1");
    command.add("-cp");
    command.add(folder + System.getProperty("path.separator") + absoluteClassPath());
    command.add(mainClass);
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .directory(folder.toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static String absoluteClassPath() {
    String separator = System.getProperty("path.separator");
    var paths = new ArrayList<String>();
    for (String path : System.getProperty("java.class.path").split(separator)) {
      paths.add(Path.of(path).toAbsolutePath().toString());
    }
    return String.join(separator, paths);
  }
}
