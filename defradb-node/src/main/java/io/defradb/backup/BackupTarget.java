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
  /** A stored object. */
  record Item(String name, long size, Instant written) {}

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

  /** Deletes an object, if it exists. */
  void delete(String name) throws IOException;

  @Override
  default void close() throws IOException {}
}
