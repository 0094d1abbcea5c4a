package io.defradb.cli.client;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.error.FileReason;
import io.defradb.file.FileSync;
import io.defradb.file.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The CLI commands {@code defradb fleet key}, which move and replace a fleet's private key. */
final class FleetKeyCommands {
  private FleetKeyCommands() {}

  static List<Entry> entries() {
    return List.of(
        Command.named("export", "Write the key to a new file", FleetKeyCommands::export)
            .taking(Arguments.exactly(1, "<file>"))
            .with(Flag.on("remove", "Then delete the key from the hub")),
        Command.named("import", "Store an exported key on the hub", FleetKeyCommands::restore)
            .taking(Arguments.exactly(1, "<file>")),
        Command.named("replace", "Replace the key with a new one", FleetKeyCommands::replace));
  }

  private static void export(Call call) throws IOException {
    Console console = call.console();
    String file = call.arguments().getFirst();
    if (file.equals("-")) {
      throw new CommandException("the key is not printed: name a file");
    }
    NodeCall node = NodeCall.of(call);
    String key =
        NodeCall.parse(node.send("POST", "/fleet/key/export", Map.of(), null)).path("key").asText();
    save(console, file, key);
    console.out().println("The fleet's key is in " + file + ".");
    if (call.isOn("remove")) {
      // The hub compares what was read back, so it never deletes the only intact copy.
      node.post("/fleet/key/remove", JsonBody.object().text("key", console.readFile(file)));
      console.out().println("The hub no longer has the key: keep this file safe.");
    }
  }

  /** Writes and syncs a private file. An existing file stays, and must contain the same key. */
  private static void save(Console console, String file, String key) {
    Path path = console.folder().resolve(file).toAbsolutePath();
    try {
      if (!Files.exists(path)) {
        write(path, key);
      } else if (!Files.isRegularFile(path) || !console.readFile(file).strip().equals(key)) {
        throw new CommandException(file + " exists and is not overwritten: name a new file");
      }
      FileSync.sync(path);
      FileSync.sync(Objects.requireNonNull(path.getParent()));
    } catch (IOException failure) {
      throw new CommandException("write " + file + ": " + FileReason.of(failure), failure);
    }
  }

  private static void write(Path path, String key) throws IOException {
    try (var channel = FileChannel.open(path, Set.of(CREATE_NEW, WRITE), PrivateFiles.file())) {
      ByteBuffer line = ByteBuffer.wrap(JsonBody.utf8(key + "\n"));
      while (line.hasRemaining()) {
        channel.write(line);
      }
      channel.force(true);
    }
  }

  private static void restore(Call call) throws IOException {
    Console console = call.console();
    String file = call.arguments().getFirst();
    String key = file.equals("-") ? console.readInput() : console.readFile(file);
    NodeCall.of(call).post("/fleet/key/import", JsonBody.object().text("key", key));
    console.out().println("The hub has the fleet's key.");
  }

  private static void replace(Call call) {
    NodeCall.of(call).send("POST", "/fleet/key/replace", Map.of(), null);
    call.console().out().println("The fleet has a new key. Export it: older files are invalid.");
  }
}
