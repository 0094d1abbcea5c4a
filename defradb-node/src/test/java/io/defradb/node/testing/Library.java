package io.defradb.node.testing;

import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The folder of a killed node with books, and a running peer that has all its documents. The folder
 * has tables and a write-ahead log. In requests, {@code '} stands for a quote.
 */
public final class Library implements AutoCloseable {
  private static final String SDL =
      """
      type Author @key(fields: ['name']) { name: String books: [Book] }
      type Book { n: Int @index title: String @index(unique: true) sold: Int @crdt(type: pncounter) author: Author }
      type Diary { text: String }
      type Loan @branchable { day: Int }
      """;
  private static final List<String> QUERIES =
      List.of(
          "{Book{_docID n title sold author_id}}",
          "{Book(showDeleted:true){_deleted n}}",
          "{Book(filter:{n:{_eq:7}}){sold}}",
          "{Book(filter:{n:{_gt:50}},order:{n:DESC}){n}}",
          "{_count(Book:{})}",
          "{Author{name books{n}}}",
          "{Book(filter:{n:{_eq:3}}){_version{cid height}}}",
          "{Diary{text}}",
          "{Loan{day}}");

  /** The peer's multiaddr. */
  public final String peerAddress;

  /** The responses of an intact node to {@link #read}. */
  public final List<String> responses;

  private final Path killed;
  private final DefraNode peer;

  public Library(Path folder, int books) throws Exception {
    killed = folder.resolve("killed");
    peer = DefraNode.start(TestNodes.networked(folder.resolve("peer"), List.of()));
    String info = ok(peer, "GET", "/p2p/info", "");
    JsonNode parsed = new ObjectMapper().readTree(info);
    peerAddress = parsed.at("/Addrs/0").asText() + "/p2p/" + parsed.get("ID").asText();
    ok(peer, "POST", "/schema", SDL);
    NodeConfig config = TestNodes.networked(folder.resolve("node"), List.of());
    try (DefraNode node = DefraNode.start(config)) {
      ok(node, "POST", "/schema", SDL);
      ok(node, "POST", "/p2p/replicators", "{'Info':" + info + "}");
      fill(node, 0, books);
    }
    try (DefraNode node = DefraNode.start(config)) {
      fill(node, books, books + 5);
      responses = read(node);
      await()
          .atMost(Duration.ofMinutes(3))
          .until(() -> read(peer).equals(responses) && digest(peer).equals(digest(node)));
      await().atMost(Duration.ofMinutes(1)).until(() -> copyUnchanged(config.rootDirectory()));
    }
  }

  private static void fill(DefraNode node, int from, int to) throws Exception {
    String author =
        new ObjectMapper()
            .readTree(mutate(node, "create_Author(input:{name:'a" + from + "'})"))
            .findValue("_docID")
            .asText();
    ok(
        node,
        "POST",
        "/collections/Book",
        IntStream.range(from, to)
            .mapToObj(n ->
                "{'n':%d,'title':'book %d%s','sold':1,'author_id':'%s'}"
                    .formatted(n, n, " and more".repeat(20), author))
            .collect(Collectors.joining(",", "[", "]")));
    mutate(node, "update_Book(filter:{n:{_lt:10}},input:{sold:2})");
    for (int i = 0; i < 3; i++) {
      mutate(node, "update_Book(filter:{n:{_eq:4}},input:{sold:1})");
    }
    mutate(node, "delete_Book(filter:{n:{_eq:" + (from + 1) + "}})");
    mutate(node, "create_Diary(input:{text:'day " + from + "'},encrypt:true)");
    mutate(node, "create_Loan(input:{day:" + from + "})");
  }

  public static String mutate(DefraNode node, String mutation) throws Exception {
    String response = Person.NOBODY.graphql(node, "mutation{" + mutation + "{_docID}}");
    assertThat(response).doesNotContain("errors");
    return response;
  }

  public static String ok(DefraNode node, String method, String path, String body)
      throws Exception {
    HttpResponse<String> response =
        sendRequest(node, method, "/api/v0" + path, body.replace('\'', '"'));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  /** Reads all documents, by scans, indexes and relations. */
  public static List<String> read(DefraNode node) throws Exception {
    List<String> all = new ArrayList<>();
    for (String query : QUERIES) {
      all.add(TestNodes.graphql(node, query));
    }
    return all;
  }

  private static String digest(DefraNode node) throws Exception {
    return ok(node, "GET", "/p2p/digest", "");
  }

  /** Checks that the node of a folder has the documents and digests of the peer. */
  public void assertComplete(Path root) throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.networked(root, List.of()))) {
      assertThat(read(node)).isEqualTo(responses);
      assertThat(digest(node)).isEqualTo(digest(peer));
    }
  }

  /** Copies the killed node's folder, and returns the configuration of the copy. */
  public NodeConfig copyTo(Path root) throws IOException {
    copy(killed, root);
    return TestNodes.onDisk(root);
  }

  /**
   * Returns whether no file has changed during the copy, which then equals the folder after a kill.
   */
  private boolean copyUnchanged(Path root) throws IOException {
    try {
      List<String> before = listing(root);
      for (Path file : files(killed)) {
        Files.delete(file);
      }
      copy(root, killed);
      return before.equals(listing(root));
    } catch (NoSuchFileException | UncheckedIOException changed) {
      return false;
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    for (Path file : files(from)) {
      Path copy = to.resolve(from.relativize(file));
      Files.createDirectories(copy.getParent());
      Files.copy(file, copy);
    }
  }

  /** Returns the names and sizes of all files. */
  public static List<String> listing(Path root) throws IOException {
    return files(root).stream().map(file -> file + " " + file.toFile().length()).toList();
  }

  public static List<Path> files(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(Files.createDirectories(root))) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  @Override
  public void close() {
    peer.close();
  }
}
