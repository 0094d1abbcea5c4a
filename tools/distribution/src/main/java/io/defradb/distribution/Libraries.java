package io.defradb.distribution;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Unpacks the jars of the program for a release package: classes and resources into one folder,
 * licence texts and the native libraries of one platform into the package. Native libraries of
 * other platforms, most of the jars' size, are left out.
 */
final class Libraries {
  private static final Pattern NATIVE =
      Pattern.compile(".*\\.(a|dll|dylib|jnilib|so)", Pattern.CASE_INSENSITIVE);

  /** Files that describe one jar, and would be wrong for all of them together. */
  private static final Pattern OF_ONE_JAR =
      Pattern.compile("module-info\\.class|META-INF/(MANIFEST\\.MF|INDEX\\.LIST|services/.*)");

  private static final Pattern LICENCE =
      Pattern.compile("META-INF/(?:license/)?([^/]*(?:LICENSE|NOTICE)[^/]*|AL2\\.0|LGPL2\\.1)");

  private static final Pattern WEB_JAR_LICENCE =
      Pattern.compile("META-INF/resources/webjars/([^/]+)/[^/]+/LICENSE");

  private final Path classes;
  private final Path target;
  private final Platform platform;
  private final Set<String> missing;

  private Libraries(Path classes, Path target, Platform platform) {
    this.classes = classes;
    this.target = target;
    this.platform = platform;
    this.missing = new HashSet<>(platform.libraries());
  }

  /**
   * Unpacks all jars of a folder. A jar with classes for several versions of Java gives those for
   * the running one.
   *
   * @param target the package's folder
   */
  static void unpack(Path from, Path classes, Path target, Platform platform) throws IOException {
    var libraries = new Libraries(classes, target, platform);
    try (Stream<Path> jars = Files.list(from)) {
      for (Path jar : jars.filter(it -> it.toString().endsWith(".jar")).sorted().toList()) {
        libraries.unpack(jar);
      }
    }
    if (!libraries.missing.isEmpty()) {
      throw new IOException("no jar in " + from + " contains " + libraries.missing);
    }
  }

  private void unpack(Path jar) throws IOException {
    try (var source = new JarFile(jar.toFile(), false, ZipFile.OPEN_READ, Runtime.version())) {
      for (JarEntry entry : source.versionedStream().toList()) {
        Optional<Path> file = entry.isDirectory() ? Optional.empty() : place(entry.getName());
        if (file.isPresent()) {
          try (InputStream content = source.getInputStream(entry)) {
            add(entry.getName(), file.get(), content.readAllBytes());
          }
        }
      }
    }
  }

  /** Returns the file for an entry of a jar, or nothing if the package does not need it. */
  private Optional<Path> place(String name) throws IOException {
    if (missing.remove(name)) {
      return Optional.of(target.resolve("lib/native").resolve(platform.fileName(name)));
    }
    if (NATIVE.matcher(name).matches() || OF_ONE_JAR.matcher(name).matches()) {
      return Optional.empty();
    }
    Matcher licence = LICENCE.matcher(name);
    if (licence.matches()) {
      return Optional.of(target.resolve("licenses").resolve(licence.group(1)));
    }
    Matcher webJar = WEB_JAR_LICENCE.matcher(name);
    if (webJar.matches()) {
      return Optional.of(target.resolve("licenses").resolve("LICENSE." + webJar.group(1) + ".txt"));
    }
    Path file = classes.resolve(name).normalize();
    if (!file.startsWith(classes)) {
      throw new IOException("a jar has a file outside of itself: " + name);
    }
    return Optional.of(file);
  }

  /** Writes a file. Texts that several jars have under one name in META-INF are joined. */
  private static void add(String name, Path file, byte[] content) throws IOException {
    Files.createDirectories(file.getParent());
    if (Files.notExists(file)) {
      Files.write(file, content);
    } else if (!Arrays.equals(Files.readAllBytes(file), content)) {
      if (!name.startsWith("META-INF/")) {
        throw new IOException("two jars have different files " + name);
      }
      Files.writeString(file, "\n", StandardOpenOption.APPEND);
      Files.write(file, content, StandardOpenOption.APPEND);
    }
  }
}
