package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Terminal;
import io.defradb.cli.config.Settings;
import io.defradb.client.oneshot.NodeUrl;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.error.DefraException;
import io.defradb.text.ControlCharacters;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The CLI commands {@code defradb client schema}, which add GraphQL types to a node, patch and
 * describe them, and activate a schema version.
 */
final class SchemaCommands {
  private static final int DEFINITIONS_BYTES_MAX = 16 << 20;
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(30);

  private SchemaCommands() {}

  static List<Entry> entries() {
    return List.of(
        Command.named("add", "Add types, given in GraphQL SDL", SchemaCommands::add)
            .taking(Arguments.free("[sdl | -]"))
            .with(
                Flag.list("file", "Files that hold the types").withShorthand('f'),
                Flag.on("extend", "Give existing types the fields and indexes that they lack")),
        SchemaFileCommands.apply(Terminal::isAttached),
        Command.named("describe", "Show schema versions", SchemaCommands::describe)
            .with(
                Flag.text("name", "Name of the schema"),
                Flag.text("root", "Root of the schema"),
                Flag.text("version", "ID of a schema version")),
        Command.named("patch", "Change types by a JSON patch", SchemaCommands::patch)
            .taking(Arguments.between(0, 2, "[patch | -] [migration]"))
            .with(
                Flag.text("patch-file", "File that holds the patch").withShorthand('p'),
                Flag.text("lens-file", "File that holds the migration").withShorthand('t'),
                Flag.on("set-active", "Make the new versions the active ones")),
        SchemaFileCommands.print(),
        Command.named(
                "pull",
                "Take types from another node, with their versions and IDs",
                SchemaCommands::pull)
            .taking(Arguments.exactly(1, "<peer | URL>"))
            .with(
                Flag.list("collection", "Only these collections and their related ones")
                    .withShorthand('c'),
                Flag.on(
                    "move-documents",
                    "Move documents of a type with another ID; they get new DocIDs")),
        Command.named(
                "set-active",
                "Make a schema version the active one",
                call ->
                    NodeCall.of(call)
                        .send(
                            "POST",
                            "/schema/default",
                            Map.of(),
                            JsonBody.utf8(call.arguments().getFirst())))
            .taking(Arguments.exactly(1, "<versionID>")));
  }

  private static void add(Call call) throws IOException {
    var sdl = new StringBuilder();
    for (String file : call.list("file")) {
      sdl.append(file(call, file)).append('\n');
    }
    for (int i = 0; i < call.arguments().size(); i++) {
      sdl.append(call.argument(i).orElseThrow()).append('\n');
    }
    if (sdl.toString().lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"))) {
      throw new CommandException("schema cannot be empty");
    }
    NodeCall node = NodeCall.of(call);
    byte[] answer;
    try {
      answer =
          node.send(
              "POST",
              "/schema",
              call.isOn("extend") ? Map.of("extend", "true") : Map.of(),
              JsonBody.utf8(sdl.toString()));
    } catch (DefraException e) {
      throw new CommandException("failed to add schema: " + e.getMessage(), e);
    }
    node.printTypes(answer);
    List<String> left =
        NodeCall.parse(answer).findValues("NotApplied").stream()
            .flatMap(JsonNode::valueStream)
            .map(it -> ControlCharacters.escape(it.asText()))
            .toList();
    if (!left.isEmpty()) {
      throw new CommandException("not applied, see `schema apply`: " + String.join("; ", left));
    }
  }

  private static String file(Call call, String file) {
    try {
      return call.console().readFile(file);
    } catch (CommandException e) {
      throw new CommandException("failed to read file " + file + ": " + e.getMessage(), e);
    }
  }

  private static void describe(Call call) throws IOException {
    Map<String, String> parameters = new LinkedHashMap<>();
    call.text("name").ifPresent(value -> parameters.put("name", value));
    call.text("root").ifPresent(value -> parameters.put("root", value));
    call.text("version").ifPresent(value -> parameters.put("version_id", value));
    NodeCall node = NodeCall.of(call);
    if (!SchemaFileCommands.describeForPerson(call, node)) {
      node.print(node.getExisting("schema", "/schema", parameters));
    }
  }

  private static void patch(Call call) throws IOException {
    Optional<String> file = call.file(1, "patch-file"); // one argument is then the migration
    Optional<String> patch =
        file.isPresent() ? file.map(call.console()::readFile) : call.argument(0);
    if (patch.isEmpty()) {
      throw new CommandException("patch cannot be empty");
    }
    int migrationAt = file.isPresent() ? 0 : 1;
    String migration =
        call.textOrFile(migrationAt, "lens-file").map(LensCommands::checked).orElse("null");
    NodeCall.of(call)
        .send(
            "PATCH",
            "/schema",
            Map.of(),
            JsonBody.object()
                .text("Patch", patch.get())
                .flag("SetAsDefaultVersion", call.isOn("set-active"))
                .json("Migration", migration)
                .bytes());
  }

  private static void pull(Call call) throws IOException {
    String peer = call.arguments().getFirst().strip();
    JsonBody body =
        JsonBody.object()
            .textsIfAny("Collections", call.list("collection"))
            .flag("MoveDocuments", call.isOn("move-documents"));
    if (peer.startsWith("http://") || peer.startsWith("https://")) {
      body.json("Definitions", definitions(OneShotClient.parse(peer), Settings.of(call)));
    } else {
      body.json("Info", P2pCommands.peer(peer));
    }
    NodeCall node = NodeCall.of(call);
    node.print(node.post("/schema/pull", body));
  }

  /** Reads another node's definitions. It gets no token that the caller has for this node. */
  private static String definitions(NodeUrl url, Settings settings) throws IOException {
    Map<String, String> login =
        settings.peerToken().map(it -> Map.of("Authorization", "Bearer " + it)).orElse(Map.of());
    OneShotClient.Opened response =
        new OneShotClient(url, login, PEER_TIMEOUT, PEER_TIMEOUT, settings.givenCertificates())
            .open("GET", "/collections", Map.of("get_inactive", "true", "compact", "true"), null);
    try (InputStream body = response.body()) {
      byte[] json = body.readNBytes(DEFINITIONS_BYTES_MAX);
      if (body.read() >= 0) {
        throw new CommandException(url + ": the definitions are larger than 16 MiB");
      }
      String text = new String(json, StandardCharsets.UTF_8);
      if (response.status() == 401 || response.status() == 403) {
        throw new CommandException(
            url
                + " needs a login with a role: set "
                + Settings.PEER_TOKEN
                + " to an API key or a token of that node");
      }
      if (response.status() != 200 || JsonSyntaxCheck.find(text) != null) {
        throw new CommandException(
            url
                + " did not list its collections (status "
                + response.status()
                + "): is it a DefraDB node?");
      }
      return text;
    }
  }
}
