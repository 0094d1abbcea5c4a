package io.defradb.cli.training;

import io.defradb.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the common {@code defradb client} commands in one process, while the JVM records the AOT
 * cache of commands. A command that fails ends the process with its code.
 */
final class ClientWorkload {
  /** The system property with the URL of the node that the commands are sent to. */
  static final String NODE = "defradb.training.node";

  /** A query with an identity file, which loads the code of signatures. */
  static final List<String> SIGNED_QUERY =
      List.of("query", "--identity", "identity.json", "{ Note(limit: 3) { _docID text } }");

  private static final List<List<String>> COMMANDS =
      List.of(
          List.of("schema", "add", "type Note { text: String }"),
          List.of("collection", "create", "--name", "Note", "{\"text\": \"first\"}"),
          SIGNED_QUERY,
          List.of(
              "collection",
              "update",
              "--name=Note",
              "--filter={\"_docID\": {\"_ne\": null}}",
              "--updater={}"),
          List.of("collection", "docIDs", "--name", "Note"),
          List.of("index", "list"),
          List.of("p2p", "info"),
          List.of("p2p", "replicator", "getall"),
          List.of("p2p", "collection", "getall"),
          List.of("tx", "create"));

  private ClientWorkload() {}

  /** Writes the file that {@link #SIGNED_QUERY} reads from the current directory. */
  static void writeIdentity(Path directory) throws IOException {
    String key = "01".repeat(32);
    Files.writeString(directory.resolve("identity.json"), "{\"PrivateKey\": \"" + key + "\"}");
  }

  static void run(String nodeUrl) {
    for (List<String> command : COMMANDS) {
      Main.main(arguments(nodeUrl, command).toArray(new String[0]));
    }
  }

  /** Returns the arguments of the program for a client command. */
  static List<String> arguments(String nodeUrl, List<String> command) {
    var words = new ArrayList<>(List.of("client", "--url", nodeUrl));
    words.addAll(command);
    return words;
  }
}
