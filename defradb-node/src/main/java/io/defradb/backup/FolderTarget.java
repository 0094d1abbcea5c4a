package io.defradb.backup;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.file.FileSync;
import io.defradb.file.PrivateFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores backups as files in a folder that only its owner can read. */
public final class FolderTarget implements BackupTarget {
  private static final String PART = "incoming.part";

  private final Path root;
  private final @Nullable FileChannel lock;

  private FolderTarget(Path root, @Nullable FileChannel lock) {
    this.root = root;
    this.lock = lock;
  }

  /** Opens a folder without changing it. */
  public static FolderTarget forReading(Path root) {
    return new FolderTarget(root, null);
  }

  /**
   * Creates a folder if necessary, and locks it against other writers.
   *
   * @throws DefraException BUSY if it is locked
   */
  public static FolderTarget forWriting(Path root) throws IOException {
    PrivateFiles.makeFolder(root);
    FileSync.sync(root.resolve(".."));
    FileChannel lock =
        FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean isLocked = false;
    try {
      isLocked = lock.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      // This process has the lock.
    } finally {
      if (!isLocked) {
        lock.close();
      }
    }
    if (!isLocked) {
      throw new DefraException(
          ErrorCode.BUSY, "another backup is being written to this folder", "Folder", root);
    }
    return new FolderTarget(root, lock);
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    Path file = root.resolve(name);
    Path folder = Objects.requireNonNull(file.getParent());
    if (!Files.isDirectory(folder)) {
      PrivateFiles.makeFolder(folder);
      FileSync.sync(root);
    }
    Path part = root.resolve(PART);
    Files.deleteIfExists(part);
    try (FileChannel channel =
        FileChannel.open(
            part,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PrivateFiles.file())) {
      Channels.newOutputStream(channel).write(content);
      channel.force(true);
    }
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    FileSync.sync(folder);
  }

  @Override
  public byte[] get(String name) throws IOException {
    return Files.readAllBytes(root.resolve(name));
  }

  @Override
  public List<Item> list(String folder) throws IOException {
    List<Item> items = new ArrayList<>();
    try (Stream<Path> files = Files.list(root.resolve(folder))) {
      for (Path file : files.toList()) {
        var attributes = Files.readAttributes(file, BasicFileAttributes.class);
        items.add(
            new Item(
                folder + "/" + file.getFileName(),
                attributes.size(),
                attributes.lastModifiedTime().toInstant()));
      }
    } catch (NoSuchFileException e) {
      if (Files.exists(root.resolve(folder))) {
        throw e;
      }
    }
    return items;
  }

  @Override
  public boolean delete(String name) throws IOException {
    Path file = root.resolve(name);
    if (Files.deleteIfExists(file)) {
      FileSync.sync(Objects.requireNonNull(file.getParent()));
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }
}
