package io.defradb.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * The release version and git commit that this program was built from, as {@code defradb version}
 * prints them. The build writes them into the jar.
 *
 * @param release version of the release
 * @param commit abbreviated ID of the commit, empty if the source was not a git repository
 * @param date time of the commit, as ISO 8601 in UTC, empty without a commit
 */
record BuildInfo(String release, String commit, String date) {
  private static final String FILE = "build.properties";

  static BuildInfo read() {
    var properties = new Properties();
    try (InputStream file = BuildInfo.class.getResourceAsStream(FILE)) {
      if (file != null) {
        properties.load(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new BuildInfo(
        value(properties, "release"), value(properties, "commit"), value(properties, "date"));
  }

  /** Returns the empty string for a value that the build did not know and left as a variable. */
  private static String value(Properties properties, String name) {
    String value = properties.getProperty(name, "");
    return value.startsWith("${") ? "" : value;
  }
}
