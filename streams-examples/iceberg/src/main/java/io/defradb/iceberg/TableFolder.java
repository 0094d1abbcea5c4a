package io.defradb.iceberg;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/**
 * The local folder of an Iceberg table. The writer's own files begin with an underscore, so that
 * Iceberg's maintenance ignores them.
 */
final class TableFolder {
  private final Table table;
  private final Path root;
  private final Path erased;

  TableFolder(Table table) {
    this.table = table;
    this.root =
        new File(new org.apache.hadoop.fs.Path(table.location()).toUri().getPath()).toPath();
    this.erased = root.resolve("_erased");
  }

  FileChannel lockFile() throws IOException {
    return FileChannel.open(
        root.resolve("_lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /** Stores the DocIDs of erased documents, so that repeated events cannot restore them. */
  void addErased(Set<String> docIds) throws IOException {
    List<String> lines = new ArrayList<>(List.of("")); // ends a line that a crash has truncated
    lines.addAll(docIds);
    Files.write(erased, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    sync(erased);
    sync(root);
  }

  void forEachErased(Consumer<String> docIds) throws IOException {
    if (Files.exists(erased)) {
      try (Stream<String> lines = Files.lines(erased)) {
        lines.forEach(docIds);
      }
    }
  }

  /** Makes data and metadata durable, which Hadoop's local file system does not do. */
  void sync() throws IOException {
    for (Path folder : folders()) {
      for (Path file : list(folder)) {
        sync(file);
      }
      sync(folder);
    }
  }

  /**
   * Deletes the data files, delete files and manifests that no snapshot uses, such as those of a
   * killed writer.
   */
  void deleteOrphans() throws IOException {
    Set<String> used = usedNames();
    for (Path folder : folders()) {
      for (Path file : list(folder)) {
        String name = file.getFileName().toString();
        if ((name.endsWith(".parquet") || name.endsWith(".avro")) && !used.contains(name)) {
          Files.deleteIfExists(folder.resolve("." + name + ".crc"));
          Files.delete(file);
        }
      }
      sync(folder);
    }
  }

  private Set<String> usedNames() throws IOException {
    Set<String> names = new HashSet<>();
    Consumer<String> use = location -> names.add(location.substring(location.lastIndexOf('/') + 1));
    table.refresh();
    table.partitionStatisticsFiles().forEach(file -> use.accept(file.path()));
    for (Snapshot snapshot : table.snapshots()) {
      use.accept(snapshot.manifestListLocation());
      for (ManifestFile manifest : snapshot.allManifests(table.io())) {
        use.accept(manifest.path());
        try (ManifestReader<?> files =
            manifest.content() == ManifestContent.DATA
                ? ManifestFiles.read(manifest, table.io(), table.specs())
                : ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs())) {
          for (ContentFile<?> file : files) {
            use.accept(file.location());
          }
        }
      }
    }
    return names;
  }

  private List<Path> folders() {
    return Stream.of("data", "metadata").map(root::resolve).filter(Files::isDirectory).toList();
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
