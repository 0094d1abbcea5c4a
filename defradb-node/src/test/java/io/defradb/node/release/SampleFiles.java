package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Packs and unpacks the folders of stored samples. */
final class SampleFiles {
  /** Folders of nodes that {@link StoredVersionsTest} opens, each with its recorded responses. */
  static final Path STORES = Path.of("src/test/resources/stores");

  /** The other samples, in a folder for each release. */
  static final Path RELEASES = Path.of("src/test/resources/releases");

  private static final int ZIP_BYTES_MAX = 300_000;

  private SampleFiles() {}

  /** Packs the keys and data of a node, without RocksDB's diagnostic logs. */
  static void packNode(Path root, Path zip) throws IOException {
    pack(root, "(keys|data)/(?!LOG|LOCK).*", zip);
  }

  /** Packs the files whose relative paths match, with constant order and times. */
  static void pack(Path root, String pattern, Path zip) throws IOException {
    Files.createDirectories(zip.getParent());
    try (var out = new ZipOutputStream(Files.newOutputStream(zip));
        Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        String name = root.relativize(file).toString();
        if (name.matches(pattern)) {
          var entry = new ZipEntry(name);
          entry.setLastModifiedTime(FileTime.fromMillis(0));
          out.putNextEntry(entry);
          Files.copy(file, out);
        }
      }
    }
    assertThat(Files.size(zip)).as("size of %s", zip).isLessThan(ZIP_BYTES_MAX);
  }

  /** Unpacks a sample, and returns {@code root}. */
  static Path unpack(Path zip, Path root) throws IOException {
    try (var in = new ZipInputStream(Files.newInputStream(zip))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path file = root.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(in, file);
      }
    }
    return root;
  }
}
