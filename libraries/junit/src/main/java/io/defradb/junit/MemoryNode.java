package io.defradb.junit;

import io.defradb.crypto.KeyType;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * An in-process DefraDB node for tests, which stores its documents in memory and has no peers and
 * no keys.
 *
 * @param folder temporary, deleted when the node is closed
 */
record MemoryNode(DefraNode node, Path folder) implements AutoCloseable {
  private static final int TRANSACTION_RETRIES_MAX = 5;

  static MemoryNode start() throws IOException {
    Path folder = Files.createTempDirectory("defradb-junit");
    return new MemoryNode(DefraNode.start(config(folder)), folder);
  }

  private static NodeConfig config(Path folder) {
    return new NodeConfig(
        folder,
        new NodeConfig.Api("127.0.0.1", 0, List.of(), null, false),
        new NodeConfig.Store(true, folder.resolve("data"), false, NodeConfig.Durability.OS),
        new NodeConfig.Keys(null, true, KeyType.SECP256K1),
        new NodeConfig.Net(
            false, List.of(), List.of(), false, false, false, List.of(Duration.ofSeconds(1))),
        new NodeConfig.Acp(false, "local", null),
        TRANSACTION_RETRIES_MAX,
        true,
        null);
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + node.httpAddress().getPort());
  }

  @Override
  public void close() throws IOException {
    node.close();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
