package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.file.FileSync;
import io.defradb.file.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces a store with one that was built in a folder inside its own, which can be a mount point.
 * The name of that folder records the progress, so the next call completes an interrupted
 * replacement, and no node opens the store until then. The caller holds {@link
 * StoreFolder#whileLocked}.
 */
public final class StoreReplacement {
  private static final String BUILDING = "repair.new";

  /** The new store is complete, and the old files are being moved away. */
  private static final String READY = "repair.ready";

  /** The new files are being moved into place. */
  private static final String MOVING = "repair.moving";

  private static final String DAMAGED = "damaged-";

  private final Path directory;

  public StoreReplacement(Path directory) {
    this.directory = directory;
  }

  static boolean isUnfinished(Path directory) {
    return Files.exists(directory.resolve(READY)) || Files.exists(directory.resolve(MOVING));
  }

  /** Returns the folder for the new store, which does not exist. */
  public Path begin() {
    discard();
    return directory.resolve(BUILDING);
  }

  /** Deletes a new store that is not committed. */
  public void discard() {
    delete(directory.resolve(BUILDING));
  }

  /** Puts the new store, which must be closed, in place. Returns the folder with the old files. */
  public Path commit() {
    try {
      Path old = Files.createDirectory(damaged(lastNumber() + 1));
      move(directory.resolve(BUILDING), directory.resolve(READY));
      resume();
      return old;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Completes an interrupted replacement, and returns whether there was one. */
  public boolean resume() {
    if (!isUnfinished(directory)) {
      return false;
    }
    try {
      if (Files.exists(directory.resolve(READY))) {
        LargeWrite.clear(directory); // otherwise the new store would complete it
        moveFiles(directory, Files.createDirectories(damaged(Math.max(1, lastNumber()))));
        move(directory.resolve(READY), directory.resolve(MOVING));
      }
      moveFiles(directory.resolve(MOVING), directory);
      FileTrees.delete(directory.resolve(MOVING));
      FileSync.sync(directory);
      return true;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Deletes a folder of {@link #commit}. */
  public void delete(Path folder) {
    try {
      FileTrees.delete(folder);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Returns the newest folder of {@link #commit} that still exists. */
  public Optional<Path> damagedCopy() {
    try {
      int number = lastNumber();
      return number == 0 ? Optional.empty() : Optional.of(damaged(number));
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot list the store's files", directory, e);
    }
  }

  private int lastNumber() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches(DAMAGED + "\\d{1,9}"))
          .mapToInt(name -> Integer.parseInt(name.substring(DAMAGED.length())))
          .max()
          .orElse(0);
    }
  }

  private Path damaged(int number) {
    return directory.resolve(DAMAGED + number);
  }

  private static void moveFiles(Path from, Path to) throws IOException {
    for (Path file : StoreFolder.ownFiles(from)) {
      Files.move(file, to.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    }
    FileSync.sync(to);
    FileSync.sync(from);
  }

  private void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    FileSync.sync(directory);
  }

  private DefraException failed(IOException cause) {
    return RocksDbErrors.translate("cannot replace the store", directory, cause);
  }
}
