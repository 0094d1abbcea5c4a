package io.defradb.backup;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;

/**
 * A place that stores the objects of backups by name. A name is a folder, a slash and a file name.
 * For one thread.
 */
public interface BackupTarget extends AutoCloseable {
  /**
   * A stored object.
   *
   * @param isArchived whether it cannot be read until it is thawed
   */
  record Item(String name, long size, Instant written, boolean isArchived) {
    Item(String name, long size, Instant written) {
      this(name, size, written, false);
    }
  }

  /** Stores an object completely or not at all. When it returns, the object is durable. */
  void put(String name, byte[] content) throws IOException;

  /**
   * Returns an object.
   *
   * @throws NoSuchFileException if it does not exist
   */
  byte[] get(String name) throws IOException;

  /** Returns the objects in a folder; none if it does not exist. */
  List<Item> list(String folder) throws IOException;

  /**
   * Returns the objects of a folder that a versioned bucket hides behind delete markers, and warns
   * of them.
   */
  default List<String> hidden(String folder) throws IOException {
    return List.of();
  }

  /** Deletes an object, if it exists. Returns false if a lock keeps it. */
  boolean delete(String name) throws IOException;

  /** Returns whether the target itself protects the content of its objects against decay. */
  default boolean checksContent() {
    return false;
  }

  /**
   * Reads the target's own rules before a backup, and returns whether it removes or archives
   * objects by their age.
   */
  default boolean expiresObjects() throws IOException {
    return false;
  }

  @Override
  default void close() throws IOException {}
}
