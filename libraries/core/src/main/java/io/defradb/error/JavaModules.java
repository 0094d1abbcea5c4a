package io.defradb.error;

/**
 * Reports missing Java modules with their remedy. DefraDB's libraries are automatic modules, so
 * Java does not know which modules they need.
 */
public final class JavaModules {
  private JavaModules() {}

  /** Returns whether the program runs with the JDK's HTTP client. */
  public static boolean hasHttpClient() {
    return ModuleLayer.boot().findModule("java.net.http").isPresent();
  }

  /** Returns the error of an operation that needs the JDK's HTTP client. */
  public static DefraException missingHttpClient() {
    return new DefraException(
        ErrorCode.UNSUPPORTED,
        "Java's HTTP client is missing; add `requires java.net.http;` to module-info.java");
  }

  /**
   * Throws {@code UNSUPPORTED} if {@code user} is in a named module and cannot load one of the
   * classes of its dependencies.
   */
  public static void requireClasses(Class<?> user, String... classNames) {
    if (!user.getModule().isNamed()) {
      return;
    }
    for (String name : classNames) {
      try {
        Class.forName(name, false, user.getClassLoader());
      } catch (ClassNotFoundException missing) {
        throw new DefraException(
            ErrorCode.UNSUPPORTED,
            "a dependency of DefraDB is missing; put it on the class path, or start Java with"
                + " --add-modules ALL-MODULE-PATH",
            "Class",
            name);
      }
    }
  }
}
