package io.defradb.error;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Turns the exception of a failed file operation into a short reason for error messages, worded
 * like the operating system's. The messages of Java's exceptions often have only the file name.
 */
public final class FileReason {
  private FileReason() {}

  public static String of(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof NotDirectoryException) {
      return "not a directory";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "file exists";
    }
    String reason =
        failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
    return reason == null || reason.isEmpty() ? "input/output error" : clause(reason);
  }

  /** Describes why a file name is invalid. */
  public static String of(InvalidPathException failure) {
    return failure.getReason().startsWith("Malformed input")
        ? "the locale of this process cannot express the name: start it with LC_ALL=C.UTF-8"
        : clause(failure.getReason());
  }

  private static String clause(String reason) {
    return Character.toLowerCase(reason.charAt(0)) + reason.substring(1);
  }
}
