package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.file.FileSync;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Inspects a data directory before RocksDB opens it, and rejects one that holds another program's
 * table files or an incomplete store. RocksDB deletes all table files that it does not know. So
 * such a directory must be rejected before it is opened.
 */
public final class StoreFolder {
  /** A temporary file that a program of store format 1 or 2 may have left. */
  static final String LOADED_FILE = "loaded.part";

  private static final String CURRENT = "CURRENT";

  /**
   * Files that are always present in Badger, the store of DefraDB's Go node: key registry and value
   * log.
   */
  private static final Pattern BADGER = Pattern.compile("KEYREGISTRY|\\d+\\.vlog");

  private static final Pattern TABLE = Pattern.compile("\\d+\\.sst");
  private static final Pattern LOG = Pattern.compile("\\d+\\.log");

  /** Files created by RocksDB or by this package. */
  private static final Pattern OWN =
      Pattern.compile(
          "CURRENT|IDENTITY|LOCK|LOG(\\.old\\.\\d+)?|(MANIFEST|OPTIONS)-\\d+|\\d+\\.(sst|log|dbtmp)"
              + "|OPTIONS-\\d+\\.dbtmp|"
              + FolderGuard.NAME
              + "|"
              + LossFile.NAME
              + "|"
              + FormatFile.NAME
              + "|"
              + FormatFile.PART
              + "|"
              + LOADED_FILE
              + "|"
              + MetadataFile.NAME
              + "(\\.part)?");

  /**
   * Maximum length of the checksum record in a Badger table, which ends with this length (u32be).
   */
  private static final int BADGER_CHECKSUM_BYTES_MAX = 32;

  private StoreFolder() {}

  /**
   * Checks the directory without changing anything.
   *
   * @throws DefraException FOREIGN_STORE: it contains the data of DefraDB's Go node; CORRUPT: it
   *     contains tables, but not the file that lists the valid ones
   */
  public static void requireUsable(Path directory) {
    if (StagedStore.isPending(directory)) {
      throw new DefraException(
          ErrorCode.CORRUPT,
          "a restore into this folder is running or was interrupted: repeat `defradb backup restore`",
          "Directory",
          directory);
    }
    List<Path> files = files(directory);
    boolean isOwn = files.stream().anyMatch(file -> name(file).equals(CURRENT));
    boolean hasBadger = files.stream().anyMatch(file -> BADGER.matcher(name(file)).matches());
    List<Path> tables = files.stream().filter(file -> TABLE.matcher(name(file)).matches()).toList();
    if (hasBadger && !isOwn
        || (hasBadger || !isOwn) && tables.stream().anyMatch(StoreFolder::isBadgerTable)) {
      throw new DefraException(
          ErrorCode.FOREIGN_STORE,
          "this folder holds the data of a DefraDB node written in Go. This program cannot open"
              + " them and has changed nothing. Start it with another folder (--rootdir), and copy"
              + " the data from the running Go node: defradb migrate --from http://old-node:9181",
          "Directory",
          directory);
    }
    if (StoreReplacement.isUnfinished(directory)) {
      throw new DefraException(
          ErrorCode.CORRUPT,
          "a repair was interrupted: run `defradb repair` again",
          "Directory",
          directory);
    }
    if (!isOwn && !tables.isEmpty()) {
      throw new DefraException(
          ErrorCode.CORRUPT,
          "the store is incomplete: it has tables, but no file CURRENT. Nothing was changed. Copy"
              + " the whole folder again",
          "Directory",
          directory);
    }
  }

  /** Returns whether the directory contains a store that {@link RocksDbStore} created. */
  public static boolean hasStore(Path directory) {
    return Files.exists(directory.resolve(CURRENT));
  }

  /** Returns whether the directory contains a store or its remains. */
  public static boolean hasRemains(Path directory) {
    return hasStore(directory)
        || !tables(directory).isEmpty()
        || StoreReplacement.isUnfinished(directory);
  }

  /** Returns whether a killed process has left a large write that the next opening completes. */
  public static boolean hasUnfinishedWrite(Path directory) {
    return LargeWrite.isDecided(directory);
  }

  /**
   * Makes the file CURRENT name the only manifest, if it does not. Returns whether it has changed
   * the file.
   */
  public static boolean repairPointer(Path directory) {
    List<String> manifests =
        files(directory).stream()
            .map(StoreFolder::name)
            .filter(name -> name.matches("MANIFEST-\\d+"))
            .toList();
    if (manifests.size() != 1) {
      return false;
    }
    Path pointer = directory.resolve(CURRENT);
    byte[] content = (manifests.getFirst() + "\n").getBytes(StandardCharsets.US_ASCII);
    try {
      if (Files.exists(pointer) && Arrays.equals(Files.readAllBytes(pointer), content)) {
        return false;
      }
      FileSync.sync(Files.write(pointer, content));
      return true;
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot repair store", directory, e);
    }
  }

  static List<Path> tables(Path directory) {
    return files(directory).stream()
        .filter(file -> TABLE.matcher(name(file)).matches())
        .sorted()
        .toList();
  }

  /** Lists the files of the store, without the file that {@link #whileLocked} locks. */
  static List<Path> ownFiles(Path directory) {
    return files(directory).stream()
        .filter(
            file -> OWN.matcher(name(file)).matches() || name(file).equals(AcknowledgedWrites.NAME))
        .filter(file -> !name(file).equals(FolderGuard.NAME) && Files.isRegularFile(file))
        .toList();
  }

  static boolean hasLog(Path directory) {
    return !logs(directory).isEmpty();
  }

  static List<Path> logs(Path directory) {
    return files(directory).stream().filter(file -> LOG.matcher(name(file)).matches()).toList();
  }

  /**
   * Returns whether a folder belongs to a checkpoint or a large transaction of the store in a
   * directory.
   */
  public static boolean isTemporary(Path directory, Path folder) {
    return folder.startsWith(directory.resolve(RocksDbCheckpoint.FOLDER))
        || folder.startsWith(directory.resolve(ScratchStore.FOLDER));
  }

  /** Deletes the temporary files that a killed process has left in a locked directory. */
  static void deleteTemporaryFiles(Path directory) throws IOException {
    new StoreReplacement(directory).discard();
    ScratchStore.clear(directory);
    RocksDbCheckpoint.clear(directory);
    Files.deleteIfExists(directory.resolve(LOADED_FILE));
    Files.deleteIfExists(directory.resolve(FormatFile.PART));
    if (!LargeWrite.isDecided(directory)) {
      LargeWrite.clear(directory);
    }
  }

  /**
   * Deletes the store in {@code directory}, which must not be open. The directory and all other
   * files remain, because it can be a mount point or contain a configuration.
   */
  public static void deleteStore(Path directory) throws IOException {
    deleteStoreExcept(directory, "");
  }

  /** Returns whether the directory has any file of a store. */
  public static boolean hasFiles(Path directory) {
    return !ownFiles(directory).isEmpty();
  }

  /**
   * Deletes a store like {@link #deleteStore}, unless it has a file from before a time. Returns
   * whether the directory is without a store. Throws STORAGE_LOCKED if the store is open.
   */
  public static boolean deleteStoreCreatedAfter(Path directory, Instant time) throws IOException {
    if (!Files.isDirectory(directory)) {
      return true;
    }
    try (FolderGuard unused = FolderGuard.acquire(directory)) {
      if (ownFiles(directory).stream()
          .anyMatch(file -> file.toFile().lastModified() < time.toEpochMilli())) {
        return false;
      }
      deleteStoreExcept(directory, FolderGuard.NAME);
    }
    Files.deleteIfExists(directory.resolve(FolderGuard.NAME));
    return true;
  }

  static void deleteStoreExcept(Path directory, String keptName) throws IOException {
    LargeWrite.clear(directory); // first: otherwise the next store here would complete it
    ScratchStore.clear(directory);
    RocksDbCheckpoint.clear(directory);
    Files.deleteIfExists(directory.resolve(AcknowledgedWrites.NAME)); // before the writes are gone
    for (Path file : list(directory)) {
      if (OWN.matcher(name(file)).matches()
          && !name(file).equals(keptName)
          && Files.isRegularFile(file)) {
        Files.delete(file);
      }
    }
  }

  private static List<Path> files(Path directory) {
    try {
      return list(directory);
    } catch (NoSuchFileException | NotDirectoryException e) {
      return List.of(); // opening reports the error
    } catch (IOException e) {
      throw new DefraException(
          ErrorCode.STORAGE_FAILED, "cannot read folder", "Directory", directory, "Cause", e);
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      var files = new ArrayList<Path>();
      entries.forEach(files::add);
      return files;
    }
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }

  private static boolean isBadgerTable(Path table) {
    try (var file = new RandomAccessFile(table.toFile(), "r")) {
      if (file.length() < Integer.BYTES) {
        return false;
      }
      file.seek(file.length() - Integer.BYTES);
      int last = file.readInt();
      return last > 0 && last <= BADGER_CHECKSUM_BYTES_MAX;
    } catch (IOException e) {
      throw new DefraException(
          ErrorCode.STORAGE_FAILED, "cannot read table", "File", table, "Cause", e);
    }
  }

  /**
   * Runs an action while no process can open the store in {@code directory}, if there is one.
   *
   * @throws DefraException STORAGE_LOCKED if the store is open
   */
  public static <T> T whileLocked(Path directory, Supplier<T> action) {
    if (!Files.exists(directory.resolve(FolderGuard.NAME)) && !hasStore(directory)) {
      return action.get();
    }
    try (FolderGuard unused = FolderGuard.acquire(directory)) {
      return action.get();
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot open store", directory, e);
    }
  }
}
