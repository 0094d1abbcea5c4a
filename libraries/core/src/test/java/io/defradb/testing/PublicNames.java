package io.defradb.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * Compares the names that users rely on with those of a released build: {@code
 * src/test/resources/public/LIST.txt} of the module. New names pass. A missing one fails, because
 * programs, scripts and dashboards use it; add a better name beside it instead. {@code
 * -Dpublic.names=record} adds new names to the lists; do that before a release.
 */
public final class PublicNames {
  private PublicNames() {}

  /**
   * Asserts that no released name is missing.
   *
   * @param list name of the stored list
   * @param offered all names of this build, one for each line of the list
   */
  public static void assertKept(String list, Collection<String> offered) throws IOException {
    Path stored = Path.of("src/test/resources/public", list + ".txt");
    if ("record".equals(System.getProperty("public.names"))) {
      var all = new TreeSet<String>(offered);
      if (Files.exists(stored)) {
        all.addAll(Files.readAllLines(stored));
      }
      Files.createDirectories(stored.getParent());
      Files.write(stored, all);
    }
    List<String> promised = Files.readAllLines(stored);
    assertThat(promised).as("the stored list %s", stored).isNotEmpty();
    var missing = new TreeSet<String>(promised);
    missing.removeAll(new TreeSet<>(offered));
    assertThat(missing).as("names of %s that users rely on and this build lacks", list).isEmpty();
  }
}
