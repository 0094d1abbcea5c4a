package io.defradb.node.outage;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** An ext4 file system in an image file, which can lose everything that it has not synced. */
public final class LoopDisk implements AutoCloseable {
  private static final long BYTES = 1L << 30;

  private final Path image;
  private final Path mount;

  /** Creates and mounts the disk. It aborts the test if the machine does not allow that. */
  public LoopDisk(Path folder) throws IOException, InterruptedException {
    assumeTrue(Files.isWritable(Path.of("/dev/loop-control")), "no right to use loop devices");
    this.mount = Files.createDirectories(folder.resolve("mount"));
    this.image = folder.resolve("image");
    try (var file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(BYTES);
    }
    Programs.run("mkfs.ext4", "-qF", image.toString()).ok();
    mount();
  }

  public Path folder() {
    return mount;
  }

  /** Fails all further operations, and discards the unsynced data. */
  void cutPower() throws IOException, InterruptedException {
    Programs.python("cut_power.py", List.of(mount.toString()));
  }

  /**
   * Stops a process and cuts the power, and returns when the process stopped.
   *
   * @param written files whose content reaches the disk, as by the system's own writeback
   */
  public Instant cutPower(long pid, List<Path> written) throws IOException, InterruptedException {
    var arguments = new ArrayList<>(List.of(mount.toString(), Long.toString(pid)));
    written.forEach(file -> arguments.add(file.toString()));
    return Instant.ofEpochMilli(Long.parseLong(Programs.python("cut_power.py", arguments)));
  }

  public void restorePower() throws IOException, InterruptedException {
    close();
    // Another mount namespace keeps its copy of the old mount until the folder is deleted.
    Files.delete(mount);
    Files.createDirectory(mount);
    mount();
  }

  private void mount() throws IOException, InterruptedException {
    Programs.run("mount", "-o", "loop", image.toString(), mount.toString()).ok();
  }

  /** Unmounts the disk, which also frees its loop device. */
  @Override
  public void close() {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> Programs.run("umount", mount.toString()).ok());
  }
}
