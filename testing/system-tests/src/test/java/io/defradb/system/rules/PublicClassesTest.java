package io.defradb.system.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.defradb.connect.sink.DefraSinkConnector;
import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.connect.source.topic.TopicNamingStrategy;
import io.defradb.node.DefraNode;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/**
 * Programs compiled against a released build can be linked and compiled with this one. The stored
 * jar contains the public classes of the released build. {@code -Dpublic.names=record} replaces it
 * by those of this build; do that before a release and after this test has passed.
 */
class PublicClassesTest {
  private static final Path STORED = Path.of("src/test/resources/public/classes.jar");

  @Test
  void givenTheClassesOfReleasedBuilds_thenWhatUsesThemStillLinksAndCompiles() throws Exception {
    if ("record".equals(System.getProperty("public.names"))) {
      Files.createDirectories(STORED.getParent());
      Files.write(STORED, PublicClasses.jar(offered()));
    }
    byte[] released = Files.readAllBytes(STORED);
    Set<String> names = names(released);
    assertThat(names).contains(DefraNode.class.getName(), "io.defradb.client.DefraClient");
    byte[] current = PublicClasses.jar(names);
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

  /** Returns the client, the embeddable node, and the classes that settings of a worker name. */
  private static List<String> offered() {
    List<String> names = new ArrayList<>();
    for (JavaClass type :
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.defradb.client", "io.defradb.connect.source.transform")) {
      if (type.getModifiers().contains(JavaModifier.PUBLIC)) {
        names.add(type.getName());
      }
    }
    names.add(DefraNode.class.getName());
    names.add(DefraSourceConnector.class.getName());
    names.add(DefraSinkConnector.class.getName());
    names.add(TopicNamingStrategy.class.getName());
    return names;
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
