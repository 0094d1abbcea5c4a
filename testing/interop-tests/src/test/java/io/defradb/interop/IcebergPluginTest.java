package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

class IcebergPluginTest {
  private static final Path PLUGIN =
      Path.of(System.getProperty("defradb.home", "../.."), "connect-iceberg/target/plugin");

  @Test
  void givenTheZip_whenOpened_thenItHasTheLayoutAllNoticesAndNothingOfKafka() throws IOException {
    Path zip;
    try (Stream<Path> files = Files.list(PLUGIN)) {
      zip = files.filter(file -> file.toString().endsWith(".zip")).findFirst().orElseThrow();
    }
    String top = zip.getFileName().toString().replace(".zip", "/");
    try (var file = new ZipFile(zip.toFile())) {
      List<String> names =
          file.stream().map(ZipEntry::getName).map(name -> name.substring(top.length())).toList();
      List<String> libraries =
          names.stream()
              .filter(name -> name.endsWith(".jar"))
              .map(name -> name.replaceAll("^lib/|-\\d.*", ""))
              .toList();
      String notice =
          new String(
              file.getInputStream(file.getEntry(top + "doc/NOTICE")).readAllBytes(),
              StandardCharsets.UTF_8);

      assertThat(names)
          .contains(
              "manifest.json", "doc/LICENSE", "doc/connect/iceberg.md", "etc/iceberg-sink.json");
      assertThat(libraries)
          .contains("connect-iceberg")
          .isSubsetOf(notice.split("[\\s,]+"))
          .noneMatch(name -> name.matches("(kafka|connect-api|slf4j|logback).*"));
    }
  }
}
