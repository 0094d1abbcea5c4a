package io.defradb.node.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.cli.InProcessCli;
import io.defradb.node.DefraNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A node on disk in {@code folder/node}, with a command line for its backups. In requests, {@code
 * '} stands for a quote.
 */
public final class BackedUpNode implements AutoCloseable {
  public static final ObjectMapper JSON = new ObjectMapper();

  public final Path folder;
  public final DefraNode node;

  /** Has the secret of the keyring and the node's address. */
  public final InProcessCli cli;

  private final List<DefraNode> restored = new ArrayList<>();

  public BackedUpNode(Path folder, String sdl) throws Exception {
    this.folder = folder;
    this.node = DefraNode.start(TestNodes.onDisk(folder.resolve("node")));
    this.cli = cli(folder, node);
    assertThat(TestNodes.sendRequest(node, "POST", "/api/v0/schema", sdl.replace('\'', '"')).body())
        .contains("VersionID");
  }

  public static InProcessCli cli(Path folder, DefraNode node) {
    return new InProcessCli(
        folder,
        Map.of(
            "DEFRA_KEYRING_SECRET",
            TestNodes.SECRET,
            "DEFRA_BACKUP_PASSPHRASE",
            "a passphrase",
            "DEFRA_API_ADDRESS",
            "127.0.0.1:" + node.httpAddress().getPort()));
  }

  public static String ask(DefraNode of, String request) throws Exception {
    String response = Person.NOBODY.graphql(of, request);
    assertThat(response).as(request).doesNotContain("\"errors\"");
    return response.replace('"', '\'');
  }

  public static JsonNode feed(DefraNode of) throws Exception {
    return JSON.readTree(TestNodes.sendRequest(of, "GET", "/api/v0/changes/info", "").body());
  }

  /** Creates the documents {@code from} to {@code to} of a type {@code Item {n: Int}}. */
  public void addItems(int from, int to) throws Exception {
    String items =
        IntStream.rangeClosed(from, to)
            .mapToObj(n -> "{n:" + n + "}")
            .collect(Collectors.joining(","));
    ask(node, "mutation{create_Item(input:[" + items + "]){n}}");
  }

  /** Copies the node's keyring into a new root directory. */
  public void copyKeys(String root) throws IOException {
    Path keys = Files.createDirectories(folder.resolve(root).resolve("keys"));
    for (Path key : files(folder.resolve("node/keys"))) {
      Files.copy(key, keys.resolve(key.getFileName()));
    }
  }

  /** Starts the node in another root directory. It is closed with this object. */
  public DefraNode start(String root) {
    DefraNode other = DefraNode.start(TestNodes.onDisk(folder.resolve(root)));
    restored.add(other);
    return other;
  }

  public static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  @Override
  public void close() {
    restored.forEach(DefraNode::close);
    node.close();
  }
}
