package io.defradb.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * The build tool that assembles a self-contained release folder with DefraDB, a Java runtime, this
 * platform's native libraries, and JVM archives for a faster start. The archives contain loaded
 * classes and method profiles. Everything has one time stamp, so that packages of equal folders are
 * equal.
 *
 * <p>On Windows, Java makes archives of classes when users first run the program, because the
 * training needs a POSIX shell and signals.
 */
public final class PackageCommand {
  static final int JAVA_MIN = 25;

  private static final String USAGE =
      """
      usage: PackageCommand PROGRAM TARGET TIME REQUESTS
        PROGRAM   folder with bin and lib, as built by the module defradb-node
        TARGET    folder to create; an existing one is replaced
        TIME      time stamp of all files, such as 2026-01-01T00:00:00Z
        REQUESTS  number of requests from which method profiles are made; 0 = make no archives, which
                  are the only files that differ between two builds. Without effect on Windows
      """;

  private PackageCommand() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length != 4) {
      System.err.print(USAGE);
      System.exit(2);
    }
    if (Runtime.version().feature() < JAVA_MIN) {
      System.err.printf(
          "Error: packages need JDK %d or newer, and %s is Java %d. Set JAVA_HOME to a newer"
              + " JDK.%n",
          JAVA_MIN, System.getProperty("java.home"), Runtime.version().feature());
      System.exit(1);
    }
    Path target = Path.of(arguments[1]).toAbsolutePath().normalize();
    create(
        Path.of(arguments[0]), target, Instant.parse(arguments[2]), Integer.parseInt(arguments[3]));
    System.out.println("created " + target);
  }

  private static void create(Path program, Path target, Instant time, int requests)
      throws IOException, InterruptedException {
    Platform platform = Platform.current();
    Folders.delete(target);
    link(program.resolve("lib"), target, platform);
    Folders.copy(program.resolve("lib/jvm"), target.resolve("lib/jvm"));
    Files.copy(program.resolve("LICENSE"), target.resolve("LICENSE"));
    Path bin = Files.createDirectory(target.resolve("bin"));
    if (platform.isWindows()) {
      WindowsLauncher.write(bin.resolve("defradb.cmd"));
    } else {
      Path command = Files.copy(program.resolve("bin/defradb"), bin.resolve("defradb"));
      if (!command.toFile().setExecutable(true, false)) {
        throw new IOException("cannot make executable: " + command);
      }
      if (requests > 0) {
        addArchives(command, requests);
      }
    }
    setTimes(target, time);
  }

  private static void link(Path jars, Path target, Platform platform) throws IOException {
    Path work = Files.createDirectories(target.resolve("work"));
    Path classes = work.resolve("classes");
    Libraries.unpack(jars, classes, target, platform);
    UnusedAttributes.remove(classes);
    JavaRuntime.link(ProgramModule.create(classes, work), target.resolve("runtime"), platform);
    Folders.delete(work);
  }

  private static void addArchives(Path command, int requests)
      throws IOException, InterruptedException {
    var training = new ProcessBuilder(command.toString(), "--prepare", Integer.toString(requests));
    int code = training.inheritIO().start().waitFor();
    if (code != 0) {
      throw new IOException(command + " --prepare ended with " + code);
    }
  }

  private static void setTimes(Path folder, Instant time) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, FileTime.from(time));
      }
    }
  }
}
