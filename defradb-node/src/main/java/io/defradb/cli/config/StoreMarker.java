package io.defradb.cli.config;

import io.defradb.file.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file in a node's root directory which records that the node has a store, or that a restore
 * has begun. It outlasts a missing volume.
 */
public record StoreMarker(Path root) {
  private Path file() {
    return root.resolve("store-expected");
  }

  public boolean exists() {
    return Files.exists(file());
  }

  /** Creates the file unless it exists. */
  public void write() throws IOException {
    if (!exists()) {
      PrivateFiles.write(
          file(), "This node does not start without its store, unless it is given --new-store.\n");
    }
  }

  public void delete() throws IOException {
    Files.deleteIfExists(file());
  }
}
