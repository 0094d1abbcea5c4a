package io.defradb.distribution;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Uses {@code jlink} to build the minimal Java runtime of a release package, with only the modules
 * that a DefraDB node needs.
 */
final class JavaRuntime {
  /**
   * The modules that the node and its libraries use, and those for an operator who looks into it.
   */
  private static final List<String> MODULES =
      List.of(
          "java.base",
          "java.logging",
          "java.management",
          "java.naming",
          "java.net.http",
          "java.sql", // without it, the YAML parser searches all jars for its classes at each start
          "java.xml",
          "jdk.jcmd",
          "jdk.jfr",
          "jdk.management",
          "jdk.naming.dns",
          "jdk.net",
          "jdk.unsupported");

  private static final String PROVIDER = "security.provider.";
  private static final String CIPHERS = "SunJCE";

  private JavaRuntime() {}

  static void link(Path target, Platform platform) throws IOException {
    ToolProvider jlink =
        ToolProvider.findFirst("jlink").orElseThrow(() -> new IOException("this JDK has no jlink"));
    List<String> options =
        new ArrayList<>(
            List.of(
                "--add-modules",
                String.join(",", MODULES),
                "--no-header-files",
                "--no-man-pages",
                "--output",
                target.toString()));
    if (platform.isWindows()) {
      options.add("--generate-cds-archive"); // the archives of DefraDB's own classes build on it
    }
    var output = new StringWriter();
    var writer = new PrintWriter(output);
    int code = jlink.run(writer, writer, options.toArray(String[]::new));
    writer.flush();
    if (code != 0) {
      throw new IOException("jlink failed: " + output);
    }
    makePlain(target);
    preferCiphers(target.resolve("conf/security/java.security"));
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
    lines.replaceAll(
        line ->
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
