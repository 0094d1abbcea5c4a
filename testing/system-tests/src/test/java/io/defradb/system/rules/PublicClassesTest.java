package io.defradb.system.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.api.PublicApi;
import io.defradb.node.DefraNode;
import io.defradb.node.DefraNodeBuilder;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javassist.NotFoundException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs compiled against a released build can be linked and compiled with this one. Each stored
 * jar declares the public classes of one release. {@code -Dpublic.release=VERSION} adds a jar with
 * the {@link PublicApi} of this build. Stored jars are never replaced.
 */
@Tag("slow")
class PublicClassesTest {
  private static final Path RELEASES = Path.of("src/test/resources/public/classes");
  private static final String CLASS_PATH =
      System.getProperty("java.class.path") + File.pathSeparator + IcebergPlugin.CLASSES;

  @BeforeAll
  static void recordOnRequest() throws Exception {
    String release = System.getProperty("public.release");
    if (release != null) {
      byte[] jar = collectMarked().jar();
      Files.write(RELEASES.resolve(release + ".jar"), jar, StandardOpenOption.CREATE_NEW);
    }
  }

  @Test
  void givenTheMarkedTypes_whenCollected_thenTheyExposeNoUnmarkedType() throws Exception {
    assertThat(names(collectMarked().jar()))
        .contains(DefraNode.class.getName(), IcebergPlugin.CONNECTOR);
  }

  @Test
  void givenATypeThatReturnsAnother_whenCollectedAlone_thenTheExposingMethodIsNamed()
      throws Exception {
    String node = DefraNode.class.getName();

    assertThat(PublicClasses.collect(CLASS_PATH, List.of(node)).exposed())
        .containsEntry(DefraNodeBuilder.class.getName(), node + ".builder");
  }

  @SuppressWarnings("StreamResourceLeak") // JUnit closes the stream
  static Stream<Path> releases() throws IOException {
    return Files.list(RELEASES).sorted();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void givenTheClassesOfARelease_thenWhatUsesThemStillLinksAndCompiles(Path release)
      throws Exception {
    byte[] released = Files.readAllBytes(release);
    Set<String> names = names(released);
    assertThat(names).contains(DefraNode.class.getName(), "io.defradb.client.DefraClient");
    byte[] current = PublicClasses.collect(CLASS_PATH, names).jar();
    var options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
    List<JApiClass> compared =
        new JarArchiveComparator(options)
            .compare(
                new JApiCmpArchive(released, "released", "released"),
                new JApiCmpArchive(current, "current", "current"));
    var breaks = new TreeSet<String>();
    for (JApiClass type : compared) {
      addBreaks(type.getFullyQualifiedName(), type, breaks);
      addBreaks(type.getFullyQualifiedName(), type.getSuperclass(), breaks);
      type.getInterfaces().forEach(it -> addBreaks(type.getFullyQualifiedName(), it, breaks));
      type.getFields()
          .forEach(it -> addBreaks(type.getFullyQualifiedName() + "." + it.getName(), it, breaks));
      type.getConstructors()
          .forEach(it -> addBreaks(type.getFullyQualifiedName() + "." + it.getName(), it, breaks));
      type.getMethods()
          .forEach(it -> addBreaks(type.getFullyQualifiedName() + "." + it.getName(), it, breaks));
    }
    assertThat(breaks).as("changes that break programs of released builds").isEmpty();
  }

  private static void addBreaks(String name, JApiCompatibility part, Set<String> breaks) {
    part.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .forEach(change -> breaks.add(name + ": " + change.getType()));
  }

  /** Collects the public API, and fails if it exposes another type of the product. */
  private static PublicClasses collectMarked() throws IOException, NotFoundException {
    Set<String> marked = MarkedTypes.find(CLASS_PATH);
    marked.add(IcebergPlugin.CONNECTOR); // its module does not depend on the annotation's library
    PublicClasses classes = PublicClasses.collect(CLASS_PATH, marked);
    assertThat(classes.exposed())
        .as("types without @PublicApi that the API exposes; hide the declaration, or mark the type")
        .isEmpty();
    return classes;
  }

  private static Set<String> names(byte[] jar) throws IOException {
    var names = new TreeSet<String>();
    try (var entries = new ZipInputStream(new ByteArrayInputStream(jar))) {
      for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
        names.add(entry.getName().replace(".class", "").replace('/', '.'));
      }
    }
    return names;
  }
}
