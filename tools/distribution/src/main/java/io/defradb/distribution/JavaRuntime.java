package io.defradb.distribution;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Uses {@code jlink} to build the minimal Java runtime of a release package, with the program and
 * only the modules that it needs.
 */
final class JavaRuntime {
  /** The program, and modules that it does not name: for DNS, and for looking into a node. */
  private static final List<String> MODULES =
      List.of(ProgramModule.NAME, "jdk.charsets", "jdk.jcmd", "jdk.naming.dns");

  private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"([^\"]+)\"");
  private static final String PROVIDER = "security.provider.";
  private static final String CIPHERS = "SunJCE";

  private JavaRuntime() {}

  /**
   * Creates the runtime with the program, which is the jar of its {@link ProgramModule}.
   *
   * @param jmods the modules of a JDK for the platform; {@code null} = those of the running JDK
   */
  static void link(Path program, @Nullable Path jmods, Path target, Platform platform)
      throws IOException {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--module-path",
                jmods == null ? program.toString() : program + File.pathSeparator + jmods,
                "--compress=zip-9:filter=/" + ProgramModule.NAME + "/**",
                "--add-modules",
                String.join(",", MODULES),
                "--exclude-files=**.debuginfo", // 600 MB in the JDKs of Debian
                "--no-header-files",
                "--no-man-pages",
                "--output",
                target.toString()));
    if (platform.isWindows() && platform.equals(Platform.current())) { // jlink runs the runtime
      options.add("--generate-cds-archive"); // the archives of DefraDB's own classes build on it
    }
    JdkTool.run("jlink", options);
    makePlain(target);
    preferCiphers(target.resolve("conf/security/java.security"));
  }

  /** Returns the version of a linked runtime, such as 25.0.3. */
  static String version(Path runtime) throws IOException {
    Path release = runtime.resolve("release");
    Matcher version = VERSION.matcher(Files.readString(release));
    if (!version.find()) {
      throw new IOException("no version in " + release);
    }
    return version.group(1);
  }

  /**
   * Moves the provider of ciphers to the second place. Java searches an algorithm in the order of
   * the list, and a node that starts would load the providers of curves and TLS to find AES.
   */
  private static void preferCiphers(Path settings) throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(settings));
    List<String> providers =
        lines.stream()
            .filter(line -> line.startsWith(PROVIDER))
            .map(line -> line.substring(line.indexOf('=') + 1))
            .collect(Collectors.toCollection(ArrayList::new));
    if (!providers.remove(CIPHERS)) {
      throw new IOException("no provider " + CIPHERS + " in " + settings);
    }
    providers.add(1, CIPHERS);
    var ordered = providers.iterator();
    lines.replaceAll(line ->
        line.startsWith(PROVIDER)
            ? line.substring(0, line.indexOf('=') + 1) + ordered.next()
            : line);
    Files.write(settings, lines);
  }

  /**
   * Replaces links to equal licences by copies, because not every archive format has links. Makes
   * all other files writable, because Windows does not delete read-only ones.
   */
  private static void makePlain(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(it -> !Files.isDirectory(it)).toList()) {
        if (Files.isSymbolicLink(file)) {
          byte[] text = Files.readAllBytes(file);
          Files.delete(file);
          Files.write(file, text);
        } else if (!file.toFile().setWritable(true)) {
          throw new IOException("cannot make writable: " + file);
        }
      }
    }
  }
}
