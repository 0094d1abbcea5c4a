package io.defradb.system.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.system.guide.Newcomer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the libraries of this checkout, and uses them in a project that knows nothing of this
 * build but their coordinates.
 */
@Tag("slow")
class OutsideProjectTest {
  private static final List<String> LIBRARIES =
      List.of(
          "defradb-core",
          "defradb-libp2p",
          "defradb-database",
          "defradb-replication",
          "defradb-client",
          "defradb-node");

  private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");
  private static final Pattern CLASS = Pattern.compile("public class (\\w+)");

  private static final String PROJECT =
      """
      <project xmlns="http://maven.apache.org/POM/4.0.0">
        <modelVersion>4.0.0</modelVersion>
        <groupId>com.example</groupId>
        <artifactId>sample</artifactId>
        <version>1</version>
        <properties>
          <maven.compiler.source>17</maven.compiler.source>
          <maven.compiler.target>17</maven.compiler.target>
          <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        </properties>
        <dependencyManagement>
          <dependencies>
            <dependency>
              <groupId>io.defradb</groupId>
              <artifactId>defradb-bom</artifactId>
              <version>%s</version>
              <type>pom</type>
              <scope>import</scope>
            </dependency>
          </dependencies>
        </dependencyManagement>
        <dependencies>
          <dependency>
            <groupId>io.defradb</groupId>
            <artifactId>%s</artifactId>
          </dependency>
        </dependencies>
      </project>
      """;

  @TempDir Path home;

  @Test
  void givenInstalledLibraries_whenAnotherProjectUsesThem_thenTheExamplesOfTheirPagesRun()
      throws Exception {
    LocalRepository repository = LocalRepository.create(home.resolve("repository"));
    repository.maven(
        sources(),
        "-Dquick",
        "-DskipTests",
        "-Dmaven.main.skip", // the classes are copied, too
        "-Dmaven.javadoc.skip=false",
        "-Dsourcepath=" + documented(),
        "-pl",
        "libraries/bom,defradb-node",
        "-am",
        "install");

    for (String library : LIBRARIES) {
      Path folder = repository.folderOf(library);
      String name = library + "-" + folder.getFileName();
      assertThat(folder.resolve(name + ".jar")).exists();
      assertThat(folder.resolve(name + "-sources.jar")).exists();
      assertThat(folder.resolve(name + "-javadoc.jar")).exists();
    }
    assertThat(run(repository, "defradb-database")).contains("Baikal");
    assertThat(run(repository, "defradb-libp2p")).contains("Hello Ada");
  }

  /**
   * Copies sources and classes of the libraries, because this checkout is being built right now.
   */
  private Path sources() throws IOException {
    Path copy = Files.createDirectory(home.resolve("sources"));
    Path checkout = Newcomer.CHECKOUT.toRealPath();
    Matcher module = MODULE.matcher(Files.readString(checkout.resolve("pom.xml")));
    List<String> projects = new ArrayList<>(List.of(""));
    while (module.find()) {
      projects.add(module.group(1));
    }
    for (String project : projects) {
      Path pom = Path.of(project).resolve("pom.xml");
      Files.createDirectories(copy.resolve(project));
      Files.copy(checkout.resolve(pom), copy.resolve(pom));
    }
    for (String library : LIBRARIES) {
      Path source = checkout.resolve(folder(library)).resolve("src");
      LocalRepository.copy(
          source, copy.resolve(folder(library)).resolve("src"), source.resolve("test"));
      Path classes = checkout.resolve(folder(library)).resolve("target/classes");
      LocalRepository.copy(
          classes,
          copy.resolve(folder(library)).resolve("target/classes"),
          classes.resolve("none"));
    }
    for (String folder : List.of("bin", ".mvn")) {
      Path source = checkout.resolve(folder);
      LocalRepository.copy(source, copy.resolve(folder), source.resolve("none"));
    }
    Files.copy(checkout.resolve("LICENSE"), copy.resolve("LICENSE"));
    return copy;
  }

  private static String folder(String library) {
    return library.equals("defradb-node") ? library : library.replace("defradb-", "libraries/");
  }

  /** Returns sources for small Javadoc archives. The slow tier makes and checks the whole ones. */
  private Path documented() throws IOException {
    Path sources = home.resolve("documented");
    Path sample = Files.createDirectories(sources.resolve("sample"));
    Files.writeString(
        sample.resolve("Sample.java"),
        "package sample;\n/** A class. */\npublic class Sample {}\n");
    return sources;
  }

  /** Runs the first Java example on the library's page, in a project of its own. */
  private String run(LocalRepository repository, String library) throws Exception {
    String page = Files.readString(Newcomer.CHECKOUT.resolve(folder(library)).resolve("README.md"));
    Matcher example = JAVA.matcher(page);
    assertThat(example.find()).isTrue();
    Matcher name = CLASS.matcher(example.group(1));
    assertThat(name.find()).isTrue();

    Path project = home.resolve(library);
    Path java = Files.createDirectories(project.resolve("src/main/java"));
    Files.writeString(java.resolve(name.group(1) + ".java"), example.group(1));
    String version = repository.folderOf(library).getFileName().toString();
    Files.writeString(project.resolve("pom.xml"), PROJECT.formatted(version, library));
    repository.maven(
        project,
        "compile",
        "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath",
        "-Dmdep.outputFile=classpath");
    String libraries = Files.readString(project.resolve("classpath"));
    return LocalRepository.run(
        project, List.of("java", "-cp", "target/classes:" + libraries, name.group(1)));
  }
}
