package io.defradb.libp2p.testing;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;

/**
 * A directory in which a foreign peer is built from test resources. Other JVMs that run tests of
 * the module wait until it is closed, so that only one of them builds.
 *
 * @param path the absolute path
 * @param lock an open file; its lock ends when it is closed
 */
record BuildDirectory(Path path, FileChannel lock) implements AutoCloseable {

  /** Opens the directory {@code name} of the module's build. */
  static BuildDirectory open(String name) throws IOException {
    Path path = Files.createDirectories(Path.of("target", name).toAbsolutePath());
    FileChannel channel =
        FileChannel.open(path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      channel.lock();
      return new BuildDirectory(path, channel);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Copies the sources that have changed. Unchanged ones stay as they are, because running peers
   * may read them.
   *
   * @param folder the folder of test resources that has the sources
   * @param product a file made from the sources; it is deleted before the first change
   */
  void update(String folder, List<String> sources, Path product) throws IOException {
    for (String source : sources) {
      String resource = "/" + folder + "/" + source;
      try (InputStream content = BuildDirectory.class.getResourceAsStream(resource)) {
        byte[] bytes = content.readAllBytes();
        Path copy = path.resolve(source);
        if (!Files.exists(copy) || !Arrays.equals(bytes, Files.readAllBytes(copy))) {
          Files.deleteIfExists(product);
          Files.write(copy, bytes);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
