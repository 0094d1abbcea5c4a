package io.defradb.distribution;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The operating system and CPU architecture for which a release package is built.
 *
 * @param isArm whether the processor is a 64-bit ARM; otherwise it is an x86-64
 */
record Platform(OperatingSystem system, boolean isArm) {
  private static final Pattern OF_MODULE = Pattern.compile("(?m)^platform (\\w+)-(\\w+)");

  enum OperatingSystem {
    LINUX,
    MACOS,
    WINDOWS
  }

  /** Returns the platform of this JVM. */
  static Platform current() {
    return of(System.getProperty("os.name"), System.getProperty("os.arch"));
  }

  /** Returns the platform of the JDK whose modules are in a folder. */
  static Platform ofModules(Path jmods) throws IOException {
    String base = jmods.resolve("java.base.jmod").toString();
    Matcher platform = OF_MODULE.matcher(JdkTool.run("jmod", List.of("describe", base)));
    if (!platform.find()) {
      throw new IOException(base + " names no platform");
    }
    return of(platform.group(1), platform.group(2));
  }

  /**
   * Returns the platform with these names, as Java's system properties or its modules have them.
   *
   * @throws IllegalArgumentException if there are no native libraries for it
   */
  static Platform of(String system, String processor) {
    String name = system.toLowerCase(Locale.ROOT);
    boolean isArm = processor.equals("aarch64");
    if (isArm || processor.equals("amd64") || processor.equals("x86_64")) {
      if (name.equals("linux")) {
        return new Platform(OperatingSystem.LINUX, isArm);
      }
      if (name.startsWith("mac")) {
        return new Platform(OperatingSystem.MACOS, isArm);
      }
      if (name.startsWith("windows") && !isArm) {
        return new Platform(OperatingSystem.WINDOWS, false);
      }
    }
    throw new IllegalArgumentException("there is no package for " + system + " on " + processor);
  }

  boolean isWindows() {
    return system == OperatingSystem.WINDOWS;
  }

  /** Returns the entries of jars with the native libraries that a node uses. */
  List<String> libraries() {
    return switch (system) {
      case LINUX ->
          isArm
              ? List.of(
                  "librocksdbjni-linux-aarch64.so",
                  "net/jpountz/util/linux/aarch64/liblz4-java.so",
                  "fr/acinq/secp256k1/jni/native/linux-aarch64/libsecp256k1-jni.so",
                  "META-INF/native/libnetty_quiche42_linux_aarch_64.so")
              : List.of(
                  "librocksdbjni-linux64.so",
                  "net/jpountz/util/linux/amd64/liblz4-java.so",
                  "fr/acinq/secp256k1/jni/native/linux-x86_64/libsecp256k1-jni.so",
                  "META-INF/native/libnetty_quiche42_linux_x86_64.so");
      // Without libsecp256k1, the node signs in Java.
      case MACOS ->
          isArm
              ? List.of(
                  "librocksdbjni-osx-arm64.jnilib",
                  "META-INF/native/libnetty_quiche42_osx_aarch_64.jnilib")
              : List.of(
                  "librocksdbjni-osx-x86_64.jnilib",
                  "META-INF/native/libnetty_quiche42_osx_x86_64.jnilib");
      case WINDOWS ->
          List.of(
              "librocksdbjni-win64.dll",
              "fr/acinq/secp256k1/jni/native/mingw-x86_64/secp256k1-jni.dll",
              "META-INF/native/netty_quiche42_windows_x86_64.dll");
    };
  }

  /** Returns the file name by which a JVM finds the library of a jar's entry. */
  String fileName(String entry) {
    String name = entry.substring(entry.lastIndexOf('/') + 1);
    return switch (system) {
      case LINUX -> name;
      case MACOS -> name.replace(".jnilib", ".dylib");
      case WINDOWS -> name.replaceFirst("^lib", "");
    };
  }
}
