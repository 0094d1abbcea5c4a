package io.defradb.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command lines of the JVMs that tests start. */
public final class JavaCommand {
  /**
   * Allows native libraries and {@code Unsafe} without a warning, in a form that Java 17 accepts.
   */
  private static final List<String> PERMISSIONS =
      List.of("--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow");

  private JavaCommand() {}

  /** Returns a modifiable command for the JDK of this test. */
  public static List<String> of(String... arguments) {
    return in(Path.of(System.getProperty("java.home")), arguments);
  }

  /** Returns a modifiable command for the JDK in a folder. */
  public static List<String> in(Path javaHome, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(javaHome.resolve("bin/java").toString());
    command.addAll(PERMISSIONS);
    command.addAll(List.of(arguments));
    return command;
  }

  /** Returns a modifiable command that runs a class on the class path of this test. */
  public static List<String> running(Class<?> main, String... jvmOptions) {
    List<String> command = of(jvmOptions);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    return command;
  }
}
