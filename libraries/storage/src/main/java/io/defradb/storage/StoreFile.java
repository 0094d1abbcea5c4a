package io.defradb.storage;

import java.util.Optional;

/** A file of a store, whose checksums can be verified while the store is open. */
public interface StoreFile {
  String name();

  long sizeBytes();

  /**
   * Reads the file from the disk, and returns its damage; empty also if the store no longer uses
   * it.
   */
  Optional<String> check();
}
