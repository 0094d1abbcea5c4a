package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.file.FileSync;
import io.defradb.file.FileTrees;
import io.defradb.file.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/**
 * Builds a store in a subfolder of its directory, and then moves it into place. While that
 * subfolder exists the directory cannot be opened, so a killed process leaves no store that looks
 * complete or new.
 */
public final class StagedStore implements AutoCloseable {
  private static final String FOLDER = "restoring";

  private final Path directory;
  private final Path staging;
  private final FolderGuard guard;
  private boolean isCommitted;

  private StagedStore(Path directory, FolderGuard guard) {
    this.directory = directory;
    this.staging = directory.resolve(FOLDER);
    this.guard = guard;
  }

  static boolean isPending(Path directory) {
    return Files.isDirectory(directory.resolve(FOLDER));
  }

  /**
   * Locks a directory without a store, and deletes the remains of an interrupted attempt.
   *
   * @throws DefraException INVALID_ARGUMENT if it has a store; STORAGE_LOCKED, FOREIGN_STORE
   */
  public static StagedStore begin(Path directory) throws IOException {
    requireEmpty(directory);
    PrivateFiles.makeClosedFolder(directory);
    var staged = new StagedStore(directory, FolderGuard.acquire(directory));
    try {
      requireEmpty(directory); // a node may have run in between
      Files.createDirectories(staged.staging);
      FileSync.sync(directory);
      staged.clear();
      Files.createDirectory(staged.store());
      return staged;
    } catch (IOException | RuntimeException e) {
      staged.guard.close();
      throw e;
    }
  }

  private static void requireEmpty(Path directory) {
    if (isPending(directory)) {
      return;
    }
    StoreFolder.requireUsable(directory);
    if (StoreFolder.hasStore(directory)) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the folder already has a store, and nothing was changed: move it away, or choose another"
              + " --rootdir",
          "Directory",
          directory);
    }
  }

  /** Returns the folder in which the store is built. */
  public Path store() {
    return staging.resolve("store");
  }

  /** Returns the place for a folder of other temporary files. */
  public Path scratch() {
    return staging.resolve("scratch");
  }

  /** Moves the closed store into place. When it returns, the store survives a power failure. */
  public void commit() throws IOException {
    try (Stream<Path> files = Files.list(store())) {
      for (Path file : files.toList()) {
        Path target = directory.resolve(file.getFileName());
        if (!file.endsWith(FolderGuard.NAME) && !Files.isDirectory(target)) {
          FileSync.sync(file);
          Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
        }
      }
    }
    FileSync.sync(directory);
    FileTrees.delete(staging);
    isCommitted = true;
    FileSync.sync(directory);
  }

  private void clear() throws IOException {
    FileTrees.delete(store());
    FileTrees.delete(scratch());
    StoreFolder.deleteStoreExcept(directory, FolderGuard.NAME);
  }

  /** Unlocks the directory. Without a commit, it deletes what was built. */
  @Override
  public void close() throws IOException {
    try (guard) {
      if (!isCommitted) {
        clear();
        FileTrees.delete(staging);
      }
    }
  }
}
