package io.defradb.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Calls fsync on a file or directory, so that what was written survives a power failure. */
public final class FileSync {
  private FileSync() {}

  /**
   * Syncs the entries of a folder, which are the names of new and renamed files, or the content of
   * a file. Windows opens no folders and syncs no files that are open for reading; its file system
   * has a journal of names. There this method does nothing.
   */
  public static void sync(Path written) throws IOException {
    if (written.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (FileChannel channel = FileChannel.open(written, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
  }
}
