package io.defradb.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.defradb.quickstart.server.QuickstartException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The working directory for the data and logs of one quickstart run, locked against concurrent
 * runs. A second run would stop the servers of the first and delete its data. Only a folder that an
 * earlier run created is emptied, so that {@code --dir ~} deletes no personal files.
 */
final class RunFolder implements AutoCloseable {
  private static final long FREE_BYTES_MIN = 1L << 30;
  private static final String MARK = "quickstart.txt";
  private static final String NOTE = "Made by ./quickstart; removed by its next clean start.\n";

  private final Path path;
  private final FileChannel mark;

  private RunFolder(Path path, FileChannel mark) {
    this.path = path;
    this.mark = mark;
  }

  /**
   * Locks the folder and creates it if necessary. Throws if another run uses it or it contains
   * other files.
   */
  static RunFolder take(Path path) {
    try {
      requireOwn(path);
      Files.createDirectories(path);
      FileChannel mark =
          FileChannel.open(path.resolve(MARK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (lock(mark) == null) {
        mark.close();
        throw new QuickstartException(
            "Another quickstart runs in "
                + path
                + ": stop it, or choose another folder with --dir.");
      }
      // Writes through the channel, because closing a second handle of the file would release the
      // lock.
      mark.write(ByteBuffer.wrap(NOTE.getBytes(UTF_8)), 0);
      return new RunFolder(path, mark);
    } catch (IOException e) {
      throw unusable(path, e);
    }
  }

  /** Deletes what earlier runs left, except the marker file. */
  void empty() {
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (!file.equals(path) && !file.equals(path.resolve(MARK))) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      throw unusable(path, e);
    }
  }

  /**
   * Throws if the disk is almost full, because a broker would fail late and with an unclear
   * message.
   */
  void requireSpace() {
    long free = path.toFile().getUsableSpace();
    if (free < FREE_BYTES_MIN) {
      throw new QuickstartException(
          "The disk of "
              + path
              + " has only "
              + (free >> 20)
              + " MB free, 1024 are needed: free some space, or choose another folder with"
              + " --dir.");
    }
  }

  @Override
  public void close() {
    try {
      mark.close();
    } catch (IOException e) {
      throw unusable(path, e);
    }
  }

  private static @Nullable FileLock lock(FileChannel mark) throws IOException {
    try {
      return mark.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  private static void requireOwn(Path path) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      boolean isEmpty = files.findAny().isEmpty();
      if (!isEmpty && !Files.exists(path.resolve(MARK))) {
        throw new QuickstartException(
            "The folder " + path + " holds other things: choose an empty one with --dir.");
      }
    } catch (NoSuchFileException e) {
      return;
    }
  }

  private static QuickstartException unusable(Path path, IOException cause) {
    return new QuickstartException(
        "The folder " + path + " cannot be used: " + cause.getMessage(), cause);
  }
}
