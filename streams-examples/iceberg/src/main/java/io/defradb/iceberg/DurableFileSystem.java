package io.defradb.iceberg;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.LocalFileSystem;

/**
 * Hadoop's local file system, with durable commits. A Hadoop catalog commits by renaming a metadata
 * file, and the writer may then delete the files of earlier snapshots.
 */
final class DurableFileSystem extends LocalFileSystem {

  static Configuration configuration() {
    var configuration = new Configuration();
    configuration.set("fs.file.impl", DurableFileSystem.class.getName());
    configuration.setBoolean("fs.file.impl.disable.cache", true);
    return configuration;
  }

  @Override
  public boolean rename(org.apache.hadoop.fs.Path from, org.apache.hadoop.fs.Path to)
      throws IOException {
    Path table = pathToFile(to.getParent().getParent()).toPath();
    try (Stream<Path> files = Files.walk(table)) {
      // Closing a channel of the lock file would release the lock.
      for (Path file : files.filter(file -> !file.endsWith("_lock")).toList()) {
        sync(file);
      }
    }
    boolean isRenamed = super.rename(from, to);
    sync(pathToFile(to.getParent()).toPath());
    return isRenamed;
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
