package io.defradb.storage.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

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

  /**
   * The directories that this process has locked. It must not open their files a second time,
   * because closing any descriptor of a file releases the lock.
   */
  private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final FileChannel file;

  private FolderGuard(Path directory, FileChannel file) {
    this.directory = directory;
    this.file = file;
  }

  /** Locks the file, which is created if necessary. Throws STORAGE_LOCKED if the store is open. */
  static FolderGuard acquire(Path directory) throws IOException {
    Path real = directory.toRealPath();
    if (!LOCKED.add(real)) {
      throw RocksDbErrors.lockedByThisProcess(directory.toString());
    }
    try {
      return new FolderGuard(real, lock(directory));
    } catch (IOException | RuntimeException e) {
      LOCKED.remove(real);
      throw e;
    }
  }

  private static FileChannel lock(Path directory) throws IOException {
    FileChannel file =
        FileChannel.open(
            directory.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (!tryLock(file)) {
        throw RocksDbErrors.locked(directory.toString(), null);
      }
      if (file.size() == 0) {
        describe(file);
      }
      return file;
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private static void describe(FileChannel file) {
    try {
      file.write(ByteBuffer.wrap(TEXT));
    } catch (IOException full) {
      // The store must open on a full disk, too. The next opening writes the text.
    }
  }

  private static boolean tryLock(FileChannel file) throws IOException {
    try {
      FileLock lock = file.tryLock();
      return lock != null;
    } catch (OverlappingFileLockException e) {
      return false; // locked by these classes in another class loader
    }
  }

  /** Releases the lock; the file remains. */
  @Override
  public synchronized void close() {
    if (!file.isOpen()) {
      return;
    }
    try {
      file.close();
    } catch (IOException e) {
      // The operating system releases the lock when the process ends.
    }
    LOCKED.remove(directory);
  }
}
