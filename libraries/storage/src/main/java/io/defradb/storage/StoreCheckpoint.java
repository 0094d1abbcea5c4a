package io.defradb.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * A consistent copy of a store's files, which later writes do not change. Values are as they are
 * stored, so those of an encrypted store stay encrypted. Closing deletes the copy.
 */
public interface StoreCheckpoint extends AutoCloseable {
  /**
   * One file of the copy.
   *
   * @param id equal in two copies only if the contents are equal; empty for a file that changes
   */
  record Part(Path path, long size, String id) {}

  List<Part> parts();

  /** Reads one of the parts, and throws CORRUPT if a checksum is wrong. */
  void requireIntact(String name);

  /** Runs a reader on the entries of the copy. */
  <T> T read(Function<Snapshot, T> reader);

  @Override
  void close();
}
