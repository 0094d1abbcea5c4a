package io.defradb.storage.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Creates and locks a guard file that stops the Go implementation of DefraDB, which uses the same
 * data directory by default, from deleting RocksDB's SST files.
 *
 * <p>The store of the Go node, Badger, deletes every table file that is not listed in its own file
 * {@code MANIFEST}. If that file belongs to another program, Badger stops before deleting tables.
 * It still removes RocksDB's {@code LOCK}, so an open store locks this file, too.
 */
final class FolderGuard implements AutoCloseable {
  /** Different from RocksDB's own manifests, which have a number in their names. */
  static final String NAME = "MANIFEST";

  private static final byte[] TEXT =
      """
      This folder is the store of a DefraDB node for the JVM.
      This file keeps DefraDB nodes written in Go from deleting its tables. Leave it here.
      """
          .getBytes(StandardCharsets.UTF_8);

  private final FileChannel file;

  private FolderGuard(FileChannel file) {
    this.file = file;
  }

  /**
   * Locks the file, which is created if necessary. Returns null if another process has the store
   * open.
   */
  static @Nullable FolderGuard acquire(Path directory) throws IOException {
    FileChannel file =
        FileChannel.open(
            directory.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (tryLock(file)) {
        if (file.size() == 0) {
          file.write(ByteBuffer.wrap(TEXT));
        }
        return new FolderGuard(file);
      }
      file.close();
      return null;
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private static boolean tryLock(FileChannel file) throws IOException {
    try {
      FileLock lock = file.tryLock();
      return lock != null;
    } catch (OverlappingFileLockException e) {
      return false; // locked by this process
    }
  }

  /** Releases the lock; the file remains. */
  @Override
  public void close() throws IOException {
    file.close();
  }
}
