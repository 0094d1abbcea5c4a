package io.defradb.db.backup;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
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
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database backup file on the local disk, which an export writes atomically and an import reads.
 */
public record BackupFile(Path path) implements BackupSource {
  private static final Logger LOG = LoggerFactory.getLogger("db");

  /** Writes the content of a file. */
  @FunctionalInterface
  public interface Content {
    void write(OutputStream out) throws IOException;
  }

  /**
   * Writes the file under a temporary name first. An existing file is replaced when the new one is
   * complete.
   *
   * @param id unique among running exports, which may write the same file
   * @throws DefraException INVALID_ARGUMENT
   */
  public void write(Content content, long id) {
    Path part = Path.of(path + "." + id + ".temp");
    Path told = Path.of(path + ".temp"); // the name in error messages
    try {
      fill(part, content, told);
      Files.move(part, path, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException failure) {
      throw failed("failed to rename file", "rename", told, failure);
    } finally {
      remove(part);
    }
  }

  private static void fill(Path part, Content content, Path told) {
    try (FileChannel file = create(part, told);
        var out = new BufferedOutputStream(Channels.newOutputStream(file), 1 << 16)) {
      content.write(out);
      out.flush();
      file.force(true); // sync before the rename: a power failure leaves no partial backup
    } catch (IOException failure) {
      throw failed("failed to write file", "write", told, failure);
    }
  }

  private static FileChannel create(Path part, Path told) {
    try {
      return FileChannel.open(
          part,
          Set.of(
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE,
              LinkOption.NOFOLLOW_LINKS),
          PrivateFiles.file());
    } catch (IOException failure) {
      throw failed("failed to create file", "open", told, failure);
    }
  }

  /** Removes the incomplete file of a failed export. */
  private static void remove(Path part) {
    try {
      Files.deleteIfExists(part);
    } catch (IOException another) {
      LOG.warn("Cannot remove the incomplete file of a failed export", another);
    }
  }

  /**
   * Opens the file at its beginning.
   *
   * @throws DefraException INVALID_ARGUMENT
   */
  @Override
  public InputStream open() {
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
      return BackupImport.isSmall(this, Files.size(path));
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
