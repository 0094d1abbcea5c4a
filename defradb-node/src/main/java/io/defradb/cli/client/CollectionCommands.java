package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Group;
import io.defradb.client.oneshot.OneShotClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * The CLI commands {@code defradb client collection}, which create, read, update and delete
 * documents, and describe, patch and drop collections. The flags of the group select the collection
 * for its commands.
 */
final class CollectionCommands {
  private static final String EVENT = "data: ";

  private static final String[] VERSION_FLAGS = {"collection-id", "version-id", "get-inactive"};

  private CollectionCommands() {}

  static Group group() {
    return new Group(
        "collection",
        "Documents of a collection, and collections themselves",
        picking(),
        CollectionCommands::entries);
  }

  /** Returns the flags that select collections. */
  static List<Flag> picking() {
    return List.of(
        Flag.text("name", "Name of the collection"),
        Flag.text("collection-id", "ID of the collection"),
        Flag.text("version-id", "ID of the collection version"),
        Flag.on("get-inactive", "Inactive versions too"));
  }

  /** Returns the request parameters for the flags of {@link #picking}. */
  static Map<String, String> picked(Call call) {
    Map<String, String> parameters = new LinkedHashMap<>();
    call.text("name").ifPresent(value -> parameters.put("name", value));
    call.text("collection-id").ifPresent(value -> parameters.put("collection_id", value));
    call.text("version-id").ifPresent(value -> parameters.put("version_id", value));
    if (call.isOn("get-inactive")) {
      parameters.put("get_inactive", "true");
    }
    return parameters;
  }

  private static List<Entry> entries() {
    return List.of(
        Command.named(
                "create",
                "Create one document, or several in an array or a line each",
                CollectionCommands::create)
            .taking(Arguments.between(0, 1, "<document | ->"))
            .with(
                Flag.on("encrypt", "Encrypt the whole document").withShorthand('e'),
                Flag.list("encrypt-fields", "Fields to encrypt"),
                Flag.text("file", "File that holds the documents").withShorthand('f'),
                Flag.on("skip-existing", "Accept documents that are stored with the same values")),
        Command.named(
                "delete",
                "Delete a document, or all that match a filter",
                CollectionCommands::delete)
            .with(
                Flag.text("docID", "The document"),
                Flag.text("filter", "A filter, written as in GraphQL")),
        Command.named("describe", "Show collection versions", CollectionCommands::describe),
        Command.named("docIDs", "List the IDs of all documents", CollectionCommands::docIds),
        Command.named("drop", "Remove a collection from this node", CollectionCommands::drop)
            .with(Flag.on("force", "Its documents, too"))
            .rejecting(VERSION_FLAGS),
        Command.named("get", "Show a document", CollectionCommands::get)
            .taking(Arguments.exactly(1, "<docID>"))
            .with(Flag.on("show-deleted", "A deleted document too")),
        CollectionList.command(),
        Command.named("patch", "Change collections by a JSON patch", CollectionCommands::patch)
            .taking(Arguments.between(0, 1, "[patch | -]"))
            .with(Flag.text("patch-file", "File that holds the patch").withShorthand('p'))
            .rejecting("name")
            .rejecting(VERSION_FLAGS),
        Command.named(
                "truncate",
                "Remove all documents from this node only, and keep the collection",
                CollectionCommands::truncate)
            .with(Flag.on("force", "Also documents that peers or consumers still need"))
            .rejecting(VERSION_FLAGS),
        Command.named(
                "update",
                "Change a document, or all that match a filter",
                CollectionCommands::update)
            .with(
                Flag.text("docID", "The document"),
                Flag.text("filter", "A filter in JSON"),
                Flag.text("updater", "The fields to change, a JSON object")));
  }

  private static void create(Call call) throws IOException, InterruptedException {
    try (DocumentArguments documents = DocumentArguments.of(call)) {
      NodeCall node = NodeCall.of(call);
      String path = path(call, node);
      Map<String, String> parameters = new LinkedHashMap<>();
      if (call.isOn("encrypt")) {
        parameters.put("encrypt", "true");
      }
      if (!call.list("encrypt-fields").isEmpty()) {
        parameters.put("encryptFields", String.join(",", call.list("encrypt-fields")));
      }
      if (call.isOn("skip-existing")) {
        parameters.put(DocumentUpload.SKIP_EQUAL, "true");
      }
      byte[] small = documents.small();
      if (small == null) {
        new DocumentUpload(node, path, parameters, call.console().err(), Duration.ofSeconds(1))
            .send(documents);
      } else {
        node.send("POST", path, parameters, small);
      }
    }
  }

  private static void delete(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    String path = path(call, node);
    Optional<String> docId = call.text("docID");
    Optional<String> filter = call.text("filter");
    requireOneTarget(docId, filter);
    if (docId.isPresent()) {
      node.send("DELETE", document(path, docId.get()), Map.of(), null);
    } else if (filter.isPresent()) {
      JsonBody body = JsonBody.object().text("filter", filter.get());
      node.print(node.send("DELETE", path, Map.of(), body.bytes()));
    } else {
      throw new CommandException("docID or filter must be defined");
    }
  }

  private static void update(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    String path = path(call, node);
    Optional<String> docId = call.text("docID");
    Optional<String> filter = call.text("filter");
    requireOneTarget(docId, filter);
    if (call.text("updater").isEmpty()) {
      throw new CommandException("missing required flag. Flag: updater");
    }
    String updater = call.text("updater").get();
    if (filter.isPresent()) {
      JsonBody body =
          JsonBody.object().json("filter", JsonBody.checked(filter.get())).text("updater", updater);
      node.print(node.send("PATCH", path, Map.of(), body.bytes()));
    } else if (docId.isPresent()) {
      node.send("PATCH", document(path, docId.get()), Map.of(), JsonBody.utf8(updater));
    } else {
      throw new CommandException("docID or filter must be defined");
    }
  }

  private static void get(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    String path = path(call, node);
    Map<String, String> parameters =
        call.isOn("show-deleted") ? Map.of("show_deleted", "true") : Map.of();
    node.print(node.get(document(path, call.arguments().getFirst()), parameters));
  }

  private static void docIds(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    String path = path(call, node);
    try (OneShotClient.Opened opened = node.openResult("GET", path, Map.of(), null);
        var lines =
            new BufferedReader(new InputStreamReader(opened.body(), StandardCharsets.UTF_8))) {
      var table = new StringJoiner(",", "[", "]");
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!line.startsWith(EVENT)) {
          continue;
        }
        String event = line.substring(EVENT.length());
        String error = NodeCall.parse(JsonBody.utf8(event)).path("error").asText();
        if (!error.isEmpty()) {
          throw new CommandException("the list is incomplete: " + error);
        }
        if (node.printsTables()) {
          table.add(event);
        } else {
          node.print(JsonBody.utf8(event));
        }
      }
      if (node.printsTables()) {
        node.print(JsonBody.utf8(table.toString()));
      }
    }
  }

  private static void drop(Call call) throws IOException {
    String names =
        call.text("name")
            .orElseThrow(() -> new CommandException("missing required flag. Flag: name"));
    Map<String, String> parameters = new LinkedHashMap<>(Map.of("name", names));
    if (call.isOn("force")) {
      parameters.put("force", "true");
    }
    byte[] response = NodeCall.of(call).send("DELETE", "/collections", parameters, null);
    if (response.length > 0) {
      NodeCall.parse(response)
          .path("Warnings")
          .forEach(warning -> call.console().err().println("Warning: " + warning.asText()));
    }
  }

  private static void truncate(Call call) throws IOException {
    String name =
        call.text("name")
            .orElseThrow(() -> new CommandException("missing required flag. Flag: name"));
    NodeCall node = NodeCall.of(call);
    node.print(
        node.send(
            "POST",
            "/collections/" + OneShotClient.escape(name) + "/truncate",
            Map.of("force", Boolean.toString(call.isOn("force"))),
            null));
  }

  private static void describe(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    if (!SchemaFileCommands.describeForPerson(call, node)) {
      node.print(described(call, node));
    }
  }

  private static void patch(Call call) throws IOException {
    Optional<String> patch = call.textOrFile(0, "patch-file");
    if (patch.isEmpty()) {
      throw new CommandException("patch cannot be empty");
    }
    byte[] body = JsonBody.utf8(JsonBody.quoted(patch.get()));
    NodeCall.of(call).send("PATCH", "/collections", Map.of(), body);
  }

  /** Returns the path of the selected collection. Throws unless exactly one matches. */
  private static String path(Call call, NodeCall node) throws IOException {
    JsonNode found = NodeCall.parse(described(call, node));
    if (found.isEmpty()) {
      throw new CommandException("the node has no collections");
    }
    if (found.size() > 1) {
      throw new CommandException("several collections match, choose one with --name");
    }
    JsonNode version = found.get(0).path("version");
    if (!version.path("IsActive").asBoolean(true)) {
      throw new CommandException("this version is not active: choose the collection with --name");
    }
    return "/collections/" + OneShotClient.escape(version.path("Name").asText());
  }

  /** Returns the descriptions of the selected collections. Throws if a name or ID is unknown. */
  static byte[] described(Call call, NodeCall node) {
    return node.getExisting("collection", "/collections", picked(call));
  }

  private static void requireOneTarget(Optional<String> docId, Optional<String> filter) {
    if (docId.isPresent() && filter.isPresent()) {
      throw new CommandException("give --docID or --filter, not both");
    }
  }

  private static String document(String path, String docId) {
    return path + "/" + OneShotClient.escape(docId);
  }
}
