package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The system under test in a benchmark: starts and stops one of the measured database nodes, and
 * manages its two data directories. The store in one is for writes; the other is loaded once and
 * then read. At most one process runs at a time, on one of the stores.
 */
final class Target implements AutoCloseable {
  enum Store {
    WRITTEN,
    LOADED
  }

  private final String name;
  private final String command;
  private final Path folder;
  private final int port;
  private final Settings settings;
  private @Nullable NodeProcess running;
  private @Nullable Store open;

  /**
   * Numbers of a new run start at a random value, because equal documents in the same store would
   * be rejected.
   */
  private long numbered = new SplittableRandom().nextLong(1_000_000_000L, 100_000_000_000_000L);

  Target(String name, String command, Path folder, int port, Settings settings) {
    this.name = name;
    this.command = command;
    this.folder = folder;
    this.port = port;
    this.settings = settings;
  }

  String name() {
    return name;
  }

  String command() {
    return command;
  }

  /** Returns false for the baseline node. */
  boolean isFirst() {
    return port == settings.port();
  }

  Settings settings() {
    return settings;
  }

  /** Returns the node on this store, and starts it if necessary. */
  NodeProcess node(Store store) throws IOException {
    NodeProcess node = running;
    if (node == null || open != store || !node.isAlive()) {
      stop();
      node = NodeProcess.start(command, rootdir(store), port);
      running = node;
      open = store;
    }
    return node;
  }

  /** Stops the running node, if any, and returns the time that it took in milliseconds. */
  double stop() throws IOException {
    NodeProcess node = running;
    running = null;
    return node != null && node.isAlive() ? node.stop() : 0;
  }

  /** Deletes the content of a store. */
  void erase(Store store) throws IOException {
    stop();
    Files.deleteIfExists(mark());
    delete(rootdir(store));
  }

  /** Returns an empty folder beside the target's own stores. */
  Path emptyFolder(String name) throws IOException {
    Path rootdir = folder.resolve(name);
    delete(rootdir);
    return rootdir;
  }

  private static void delete(Path rootdir) throws IOException {
    if (Files.exists(rootdir)) {
      try (Stream<Path> files = Files.walk(rootdir)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  Path rootdir(Store store) {
    return folder.resolve(store == Store.WRITTEN ? "written" : "loaded");
  }

  /** Returns whether the loaded store has the documents that the settings require. */
  boolean isLoaded() throws IOException {
    return Files.exists(mark())
        && Files.readString(mark()).equals(Long.toString(settings.documents()));
  }

  void markLoaded() throws IOException {
    Files.writeString(mark(), Long.toString(settings.documents()));
  }

  private Path mark() {
    return folder.resolve("loaded.documents");
  }

  /** Returns the first of many document numbers that no other case has used. */
  long numbers() {
    numbered += 100_000_000L;
    return numbered;
  }

  /** Adds a collection unless it exists. */
  static void define(NodeProcess node, String collection, String sdl) throws IOException {
    try (HttpConnection connection = node.connect()) {
      if (!connection.request("GET", "/collections", "").contains("\"" + collection + "\"")) {
        connection.request("POST", "/schema", sdl);
      }
    }
  }

  /** Returns the DocIDs of at most {@code limit} documents. */
  static List<String> docIds(NodeProcess node, String collection, long limit) throws IOException {
    try (HttpConnection connection = node.connect()) {
      String answer = connection.graphql("{ " + collection + "(limit: " + limit + ") { _docID } }");
      return Stream.of(answer.split("\"_docID\":\""))
          .skip(1)
          .map(text -> text.substring(0, text.indexOf('"')))
          .toList();
    }
  }

  @Override
  public void close() throws IOException {
    stop();
  }
}
