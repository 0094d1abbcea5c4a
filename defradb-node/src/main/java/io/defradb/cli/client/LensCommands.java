package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.json.JsonMembers;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The CLI commands {@code defradb client lens}, which set, reload and try out lenses: WebAssembly
 * modules that migrate documents between schema versions.
 */
final class LensCommands {
  private static final Set<String> CONFIG_MEMBERS = Set.of("lenses");
  private static final Set<String> LENS_MEMBERS = Set.of("path", "inverse", "arguments");

  private LensCommands() {}

  static List<Entry> entries() {
    return List.of(
        documents("down", "Migrate documents back from a collection version"),
        Command.named(
            "reload",
            "Reload all migrations",
            call -> NodeCall.of(call).send("POST", "/lens/registry/reload", Map.of(), null)),
        Command.named("set", "Set the migration between two versions", LensCommands::set)
            .taking(Arguments.between(2, 3, "<source> <destination> [config | -]"))
            .with(Flag.text("file", "File that holds the migration").withShorthand('f')),
        Command.named(
                "set-registry", "Set the migration of a collection", LensCommands::setRegistry)
            .taking(Arguments.exactly(2, "<collectionID> <config>")),
        documents("up", "Migrate documents to a collection version"));
  }

  /** Returns {@code config} if it is a valid migration in JSON. Unknown members are errors. */
  static String checked(String config) {
    String fault = JsonSyntaxCheck.findInStream(config);
    if (fault != null) {
      throw new CommandException("invalid lens configuration: " + fault);
    }
    try {
      JsonNode parsed = NodeCall.parse(JsonBody.utf8(config));
      refuseUnknown(parsed, CONFIG_MEMBERS);
      parsed
          .findValues("Lenses")
          .forEach(list -> list.forEach(l -> refuseUnknown(l, LENS_MEMBERS)));
    } catch (IOException e) {
      throw new CommandException("invalid lens configuration: " + e.getMessage(), e);
    }
    return config;
  }

  private static void refuseUnknown(JsonNode object, Set<String> known) {
    object
        .fieldNames()
        .forEachRemaining(name -> {
          if (!known.contains(name.toLowerCase(Locale.ROOT))) {
            throw new CommandException(
                "invalid lens configuration: json: unknown field " + JsonBody.quoted(name));
          }
        });
  }

  private static void set(Call call) throws IOException {
    Optional<String> config = call.textOrFile(2, "file");
    if (config.isEmpty()) {
      throw new CommandException("lens config cannot be empty");
    }
    NodeCall.of(call)
        .post(
            "/lens",
            JsonBody.object()
                .text("SourceSchemaVersionID", call.arguments().get(0))
                .text("DestinationSchemaVersionID", call.arguments().get(1))
                .json("Lenses", modules(checked(config.get()))));
  }

  /** Returns the list inside a migration, which the route expects. */
  private static String modules(String config) throws IOException {
    JsonNode lenses = new JsonMembers(NodeCall.parse(JsonBody.utf8(config))).get("Lenses");
    return lenses.isMissingNode() ? "null" : lenses.toString();
  }

  private static void setRegistry(Call call) {
    NodeCall.of(call)
        .post(
            "/lens/registry",
            JsonBody.object()
                .text("CollectionID", call.arguments().get(0))
                .json("Config", checked(call.arguments().get(1))));
  }

  private static Command documents(String direction, String summary) {
    return Command.named(direction, summary, call -> migrate(call, direction))
        .taking(Arguments.between(0, 1, "[documents | -]"))
        .with(
            Flag.text("collection", "ID of the collection version"),
            Flag.text("file", "File that holds the documents").withShorthand('f'));
  }

  private static void migrate(Call call, String direction) throws IOException {
    Optional<String> documents = call.textOrFile(0, "file");
    if (documents.isEmpty()) {
      throw new CommandException("document or file must be defined");
    }
    String collection = call.text("collection").orElse("");
    NodeCall node = NodeCall.of(call);
    node.print(
        node.post(
            "/lens/registry/" + OneShotClient.escape(collection) + "/" + direction,
            JsonBody.object()
                .text("CollectionID", collection)
                .json("Data", JsonBody.checkedObjects(documents.get()))));
  }
}
