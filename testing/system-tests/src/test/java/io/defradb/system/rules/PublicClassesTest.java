package io.defradb.system.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import io.defradb.connect.sink.DefraSinkConnector;
import io.defradb.connect.sink.NonFiniteJsonConverter;
import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.connect.source.topic.CollectionTopicNamingStrategy;
import io.defradb.connect.source.topic.RegexTopicNamingStrategy;
import io.defradb.connect.source.topic.TopicNamingStrategy;
import io.defradb.node.DefraNode;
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
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs compiled against a released build can be linked and compiled with this one. Each stored
 * jar declares the public classes of one release. {@code -Dpublic.release=NAME} adds the jar of
 * this build, or of the build in {@code -Dpublic.classpath}. Stored jars are never replaced.
 */
class PublicClassesTest {
  private static final Path RELEASES = Path.of("src/test/resources/public/classes");
  private static final String CLASS_PATH =
      System.getProperty("java.class.path") + File.pathSeparator + IcebergPlugin.CLASSES;

  /** The libraries, the embeddable node, and the classes that the settings of a worker name. */
  private static final List<String> OFFERED_PREFIXES =
      List.of(
          "io.defradb.client.",
          "io.defradb.embedded.",
          "io.defradb.junit.",
          "io.defradb.libp2p.",
          "io.defradb.objects.",
          "io.defradb.spring.",
          "io.defradb.connect.source.transform.",
          DefraNode.class.getName(),
          DefraSourceConnector.class.getName(),
          DefraSinkConnector.class.getName(),
          IcebergPlugin.CONNECTOR,
          NonFiniteJsonConverter.class.getName(),
          TopicNamingStrategy.class.getName(),
          CollectionTopicNamingStrategy.class.getName(),
          RegexTopicNamingStrategy.class.getName());

  @BeforeAll
  static void recordOnRequest() throws Exception {
    String release = System.getProperty("public.release");
    if (release != null) {
      String classPath = System.getProperty("public.classpath", CLASS_PATH);
      byte[] jar = PublicClasses.jar(classPath, offered(classPath));
      Files.write(RELEASES.resolve(release + ".jar"), jar, StandardOpenOption.CREATE_NEW);
    }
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
    byte[] current = PublicClasses.jar(CLASS_PATH, names);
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

  private static List<String> offered(String classPath) {
    List<Location> locations =
        Stream.of(classPath.split(File.pathSeparator))
            .map(entry -> Location.of(Path.of(entry).toUri()))
            .toList();
    return new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(it -> it.contains("/io/defradb/") && !it.contains("-tests.jar"))
            .importLocations(locations)
            .stream()
            .filter(JavaClass::isTopLevelClass)
            .map(JavaClass::getName)
            .filter(name -> OFFERED_PREFIXES.stream().anyMatch(name::startsWith))
            .toList();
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
