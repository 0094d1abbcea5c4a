package io.defradb.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The build tool that assembles a self-contained release folder with DefraDB, a Java runtime, one
 * platform's native libraries, and JVM archives for a faster start. The archives contain loaded
 * classes and method profiles. Everything has one time stamp, so that packages of equal folders are
 * equal.
 *
 * <p>On Windows, Java makes archives of classes when users first run the program, because the
 * training needs a POSIX shell and signals.
 */
public final class PackageCommand {
  private PackageCommand() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    PackageSettings settings;
    try {
      settings = PackageSettings.of(List.of(arguments));
    } catch (IllegalArgumentException invalid) {
      System.err.printf("Error: %s%n%s", invalid.getMessage(), PackageSettings.USAGE);
      System.exit(2);
      return;
    }
    create(settings);
    System.out.println("created " + settings.target());
  }

  private static void create(PackageSettings settings) throws IOException, InterruptedException {
    Path program = settings.program();
    Path target = settings.target();
    Path jmods = settings.jmods();
    Platform platform = jmods == null ? Platform.current() : Platform.ofModules(jmods);
    Folders.delete(target);
    link(settings, platform);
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
      if (settings.archives() != null) {
        ClassArchives.copy(settings.archives(), target);
      } else if (settings.requests() > 0) {
        ClassArchives.record(target, settings.requests());
      }
    }
    setTimes(target, settings.time());
  }

  private static void link(PackageSettings settings, Platform platform) throws IOException {
    Path target = settings.target();
    Path work = Files.createDirectories(target.resolve("work"));
    Path classes = work.resolve("classes");
    Libraries.unpack(settings.program().resolve("lib"), classes, target, platform);
    Path module = ProgramModule.create(classes, work);
    JavaRuntime.link(module, settings.jmods(), target.resolve("runtime"), platform);
    Folders.delete(work);
  }

  private static void setTimes(Path folder, Instant time) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, FileTime.from(time));
      }
    }
  }
}
