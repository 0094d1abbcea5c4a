package io.defradb.db.backup;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.file.FileSync;
import io.defradb.file.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A database backup file on the local disk, which an export writes atomically and an import reads.
 *
 * @param upload the content of a file that a client has sent; {@code null} = it is at {@code path}
 */
public record BackupFile(Path path, @Nullable Spool upload) implements BackupSource {
  /** Names a file of the client in messages. */
  public static final Path STREAM = Path.of("-");

  public BackupFile(Path path) {
    this(path, null);
  }

  /** Deletes the file if it was uploaded. */
  public void release() {
    if (upload != null) {
      upload.close();
    }
  }

  /** Writes the content of a file, and returns what it leaves out. */
  @FunctionalInterface
  public interface Content {
    BackupWarnings write(OutputStream out) throws IOException;
  }

  /**
   * Writes the file under a temporary name first. An existing file is replaced in one step, when
   * the new one is complete and on disk.
   *
   * @return the warnings of the content, which are logged
   * @throws DefraException INVALID_ARGUMENT
   */
  public List<String> write(Content content, UnfinishedExports unfinished) {
    long id = ThreadLocalRandom.current().nextLong(1_000_000_000_000L);
    Path part = unfinished.begin(path, id);
    Path told = Path.of(path + ".temp"); // the name in error messages
    try (FileChannel file = create(part, told)) {
      BackupWarnings warnings = fill(file, content, told);
      Files.move(part, path, StandardCopyOption.ATOMIC_MOVE);
      syncFolder();
      return warnings.report(path);
    } catch (IOException failure) {
      throw failed("failed to rename file", "rename", told, failure);
    } finally {
      unfinished.end(part, id);
    }
  }

  private static BackupWarnings fill(FileChannel file, Content content, Path told) {
    try {
      lock(file);
      var out = new BufferedOutputStream(Channels.newOutputStream(file), 1 << 16);
      BackupWarnings warnings = content.write(out);
      out.flush();
      file.force(true); // sync before the rename: a power failure leaves no partial backup
      return warnings;
    } catch (IOException failure) {
      throw failed("failed to write file", "write", told, failure);
    }
  }

  /** Shows {@link UnfinishedExports} that the file is in use. */
  private static void lock(FileChannel file) {
    try {
      file.tryLock();
    } catch (IOException unsupported) {
      // On such a file system, no process can lock the file to delete it either.
    }
  }

  private void syncFolder() {
    try {
      FileSync.sync(Objects.requireNonNull(path.toAbsolutePath().getParent()));
    } catch (IOException unsupported) {
      // Some network file systems, and folders that can only be written, cannot be synced.
    }
  }

  private static FileChannel create(Path part, Path told) {
    try {
      return FileChannel.open(
          part,
          Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
          PrivateFiles.file());
    } catch (IOException failure) {
      throw failed("failed to create file", "open", told, failure);
    }
  }

  /**
   * Opens the file at its beginning.
   *
   * @throws DefraException INVALID_ARGUMENT
   */
  @Override
  public InputStream open() {
    if (upload != null) {
      return new BufferedInputStream(upload.open(), 1 << 16);
    }
    try {
      if (path.toString().isEmpty()) { // Java resolves it to the working folder
        throw new NoSuchFileException("");
      }
      if (Files.readAttributes(path, BasicFileAttributes.class).isOther()) { // such as a pipe
        throw new FileSystemException(path.toString(), null, "not a regular file");
      }
      return new BufferedInputStream(Files.newInputStream(path), 1 << 16);
    } catch (IOException failure) {
      throw failed("failed to open file", "open", path, failure);
    }
  }

  /**
   * Returns whether one transaction can import all documents of the file.
   *
   * @throws DefraException INVALID_ARGUMENT if it cannot be read
   */
  public boolean isSmall() {
    try (InputStream in = open()) { // throws if the file is unreadable
      return BackupImport.isSmall(this, upload == null ? Files.size(path) : upload.size());
    } catch (IOException failure) {
      throw unreadable(failure);
    }
  }

  /** Creates the error for a file that cannot be read to its end. */
  public DefraException unreadable(IOException failure) {
    return failed("failed to read file", "read", path, failure);
  }

  /** Creates the error for a failed action on a file. */
  public static DefraException failed(String text, String action, Path file, IOException failure) {
    return new DefraException(
        ErrorCode.INVALID_ARGUMENT,
        text + ": " + action + " " + file + ": " + FileReason.of(failure),
        "Filepath",
        file);
  }
}
