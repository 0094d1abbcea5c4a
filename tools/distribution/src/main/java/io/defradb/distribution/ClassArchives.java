package io.defradb.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Adds the JVM's archives of linked classes and method profiles (AOT caches) to a package. */
final class ClassArchives {
  private ClassArchives() {}

  /** Records the archives by running the package, which this machine must be able to do. */
  static void record(Path target, int requests) throws IOException, InterruptedException {
    String command = target.resolve("bin/defradb").toString();
    var training = new ProcessBuilder(command, "--prepare", Integer.toString(requests));
    int code = training.inheritIO().start().waitFor();
    if (code != 0) {
      throw new IOException(command + " --prepare ended with " + code);
    }
  }

  /**
   * Copies the archives of another build. Its runtime must be equal: Java compares only the size,
   * and would run the other build's classes.
   *
   * @param other the unpacked package of the other build
   */
  static void copy(Path other, Path target) throws IOException {
    Path modules = Path.of("runtime/lib/modules");
    Path theirs = other.resolve(modules);
    if (Files.notExists(theirs)) {
      throw new IOException(other + " is not the folder of an unpacked package");
    }
    if (Files.mismatch(theirs, target.resolve(modules)) >= 0) {
      throw new IOException("the archives in " + other + " are from another commit or JDK");
    }
    String version = JavaRuntime.version(target.resolve("runtime"));
    for (String role : List.of("client", "node")) {
      String name = "lib/" + role + "-" + version + ".aot";
      Files.copy(other.resolve(name), target.resolve(name));
    }
  }
}
