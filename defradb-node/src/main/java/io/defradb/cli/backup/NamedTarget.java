package io.defradb.cli.backup;

import io.defradb.backup.BackupTarget;
import io.defradb.backup.FolderTarget;
import io.defradb.backup.TarTarget;
import io.defradb.backup.s3.S3Target;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/**
 * Opens the target that a command names.
 *
 * @param name a folder, an archive, an S3 address, or {@code -}
 */
record NamedTarget(Call call, String name) {
  private static final String STREAM = "-";

  NamedTarget {
    if (name.isEmpty()) {
      throw new CommandException("the name of the target is empty");
    }
  }

  /** Returns the target that is the command's argument. */
  static NamedTarget of(Call call) {
    return new NamedTarget(call, call.arguments().getFirst());
  }

  boolean isStream() {
    return name.equals(STREAM);
  }

  BackupTarget forWriting() throws IOException {
    if (isStream()) {
      if (call.console().isOutputTerminal()) {
        throw new CommandException("a backup is not written to a terminal: redirect the output");
      }
      return new TarTarget(call.console().out(), Instant.now());
    }
    if (isRemote()) {
      return remote();
    }
    if (name.matches("(?i)s3a?(:|//).*")) {
      throw new CommandException(
          "a bucket is written as s3://BUCKET/PREFIX; for a folder of this name, write ./" + name);
    }
    if (path().normalize().startsWith(Settings.of(call).root().toAbsolutePath().normalize())) {
      call.warn(
          "the target is inside the node's root directory, and is lost with it unless it is another volume");
    }
    return FolderTarget.forWriting(path());
  }

  /** Opens a folder or a bucket. */
  BackupTarget forListing() {
    if (isRemote()) {
      return remote();
    }
    if (!Files.isDirectory(path())) {
      throw new CommandException("there is no folder " + name);
    }
    return FolderTarget.forReading(path());
  }

  /** Opens any target. An archive is first unpacked into the folder {@code scratch}. */
  BackupTarget forReading(Path scratch) throws IOException {
    if (!isStream() && (isRemote() || Files.isDirectory(path()) || !Files.exists(path()))) {
      return forListing();
    }
    try (InputStream in = isStream() ? call.console().in() : Files.newInputStream(path());
        FolderTarget unpacked = FolderTarget.forWriting(scratch)) {
      TarTarget.unpack(in, unpacked);
    }
    return FolderTarget.forReading(scratch);
  }

  private boolean isRemote() {
    return name.contains("://");
  }

  private BackupTarget remote() {
    return new S3Target(name, Settings.of(call)::variable, call::warn);
  }

  private Path path() {
    return call.console().folder().resolve(name).toAbsolutePath();
  }
}
