package io.defradb.node.files;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.InProcessCli;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A node in memory with a command line, for tests of imports and exports. */
final class FileCommands implements AutoCloseable {
  final Path folder;
  final DefraNode node;
  final InProcessCli cli;
  private int collections;

  FileCommands(Path folder) throws IOException {
    this.folder = folder;
    this.node =
        DefraNode.start(
            TestNodes.protecting(
                TestNodes.inMemory(Files.createDirectory(folder.resolve("node")))));
    this.cli = BackedUpNode.cli(folder, node);
  }

  /** Returns the name of a collection that does not exist yet. */
  String newName() {
    return "C" + ++collections;
  }

  /** Adds a collection with these fields, and returns its name. */
  String add(String fields) {
    String name = newName();
    cli.run(utf8("type " + name + " {" + fields + "}"), "client schema add -").ok();
    return name;
  }

  /** Imports a text from the standard input. */
  InProcessCli.Ran load(String collection, String text, String flags) {
    return load(collection, utf8(text), flags);
  }

  InProcessCli.Ran load(String collection, byte[] file, String flags) {
    return cli.run(file, ("client import - -c " + collection + " " + flags).strip());
  }

  String export(String collection, String flags) {
    return text(cli.run(("client export -c " + collection + " " + flags).strip()).ok());
  }

  /** Returns the documents as GraphQL shows them, sorted, with {@code '} for each quote. */
  List<String> documents(String collection, String fields) throws IOException {
    JsonNode response =
        cli.run(utf8("{" + collection + "{" + fields + "}}"), "client query --fail -").json();
    assertThat(response.path("data").path(collection).isArray()).isTrue();
    return response
        .path("data")
        .path(collection)
        .valueStream()
        .map(document -> document.toString().replace('"', '\''))
        .sorted()
        .toList();
  }

  /** Returns the counts that an import has printed: rows, stored, existing and rejected. */
  static List<Integer> counts(InProcessCli.Ran ran) throws IOException {
    return BackedUpNode.JSON.readTree(ran.out()).valueStream().map(JsonNode::asInt).toList();
  }

  static String text(InProcessCli.Ran ran) {
    return new String(ran.out(), StandardCharsets.UTF_8);
  }

  static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    node.close();
  }
}
