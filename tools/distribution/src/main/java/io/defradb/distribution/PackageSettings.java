package io.defradb.distribution;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The arguments of {@link PackageCommand}, which {@link #USAGE} explains. */
record PackageSettings(
    Path program,
    Path target,
    Instant time,
    int requests,
    @Nullable Path jmods,
    @Nullable Path archives) {
  static final String USAGE =
      """
      usage: PackageCommand PROGRAM TARGET TIME REQUESTS [--jmods=FOLDER] [--archives=FOLDER]
        PROGRAM     folder with bin and lib, as built by the module defradb-node
        TARGET      folder to create; an existing one is replaced
        TIME        time stamp of all files, such as 2026-01-01T00:00:00Z
        REQUESTS    number of requests from which method profiles are made; 0 = make no archives,
                    the only files that differ between two builds. Without effect for Windows
        --jmods     modules of a JDK for the package's platform; empty = those of the running JDK
        --archives  unpacked package of the same commit and JDK, whose archives are copied;
                    empty = make new ones
      """;

  private static final int POSITIONAL = 4;

  /**
   * Reads a command line.
   *
   * @throws IllegalArgumentException if an argument is missing or unknown
   */
  static PackageSettings of(List<String> arguments) {
    if (arguments.size() < POSITIONAL) {
      throw new IllegalArgumentException("too few arguments");
    }
    Path jmods = null;
    Path archives = null;
    for (String option : arguments.subList(POSITIONAL, arguments.size())) {
      int value = option.indexOf('=') + 1;
      Path folder = value == option.length() ? null : absolute(option.substring(value));
      switch (option.substring(0, value)) {
        case "--jmods=" -> jmods = folder;
        case "--archives=" -> archives = folder;
        default -> throw new IllegalArgumentException("unknown option " + option);
      }
    }
    Path target = absolute(arguments.get(1));
    if (archives != null && archives.startsWith(target)) {
      throw new IllegalArgumentException("the archives would be deleted with " + target);
    }
    return new PackageSettings(
        absolute(arguments.get(0)),
        target,
        Instant.parse(arguments.get(2)),
        Integer.parseInt(arguments.get(3)),
        jmods,
        archives);
  }

  private static Path absolute(String path) {
    return Path.of(path).toAbsolutePath().normalize();
  }
}
