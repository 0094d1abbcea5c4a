package io.defradb.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Creates files and folders that only their owner can read. On Windows the permissions of the
 * parent folder apply, and this class sets none.
 */
public final class PrivateFiles {
  private static final boolean IS_POSIX =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
  private static final Set<PosixFilePermission> OF_ANYBODY =
      PosixFilePermissions.fromString("------rwx");

  private PrivateFiles() {}

  /** Returns attributes for the methods of {@link Files} that create a file. */
  public static FileAttribute<?>[] file() {
    return attributes("rw-------");
  }

  /** Opens a temporary file that disappears when it is closed or the process ends. */
  public static FileChannel openTemporary() throws IOException {
    return FileChannel.open(
        Files.createTempFile("defradb-", null),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** Creates a folder and its missing parents, so that they survive a power failure. */
  public static void makeFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) { // a link to a folder is valid, too
      Path parent = folder.toAbsolutePath().getParent();
      if (parent != null) {
        makeFolder(parent);
      }
      Files.createDirectories(folder, attributes("rwx------"));
      if (parent != null && Files.isReadable(parent)) {
        FileSync.sync(parent);
      }
    }
  }

  /** Writes a file in one step, so that a power failure leaves all of it or nothing. */
  public static void write(Path file, String text) throws IOException {
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    makeFolder(folder);
    Path part = folder.resolve(file.getFileName() + ".part");
    Files.deleteIfExists(part);
    FileSync.sync(Files.writeString(Files.createFile(part, file()), text));
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    FileSync.sync(folder);
  }

  /**
   * Creates a folder, or removes the permissions of all other users from an existing one. Group
   * permissions stay as the administrator set them, and so does a folder of another owner.
   */
  public static void makeClosedFolder(Path folder) throws IOException {
    makeFolder(folder);
    if (IS_POSIX) {
      Set<PosixFilePermission> allowed = new HashSet<>(Files.getPosixFilePermissions(folder));
      if (allowed.removeAll(OF_ANYBODY)) {
        try {
          Files.setPosixFilePermissions(folder, allowed);
        } catch (FileSystemException notOwner) {
          // Only the owner of a folder can change its permissions.
        }
      }
    }
  }

  private static FileAttribute<?>[] attributes(String permissions) {
    return IS_POSIX
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
