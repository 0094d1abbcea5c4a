package io.defradb.cli.client;

import static io.defradb.cli.cell.JsonInput.get;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.cell.JsonInput;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.load.FieldNames;
import io.defradb.cli.load.Target;
import io.defradb.document.JsonText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The CLI command {@code defradb client collection list}, which counts the documents that the
 * caller may read. Shell completion gets the names of collections from it.
 */
final class CollectionList {
  private CollectionList() {}

  static Command command() {
    return Command.named("list", "List collections and count their documents", CollectionList::list)
        .with(Flag.on("names", "Only the names, one per line"))
        .rejecting("get-inactive");
  }

  /** Returns the active version of a collection; {@code null} = the node has none. */
  static @Nullable Target find(NodeCall node, String name) {
    return JsonInput.items(JsonText.parse(node.get("/collections", Map.of("name", name)))).stream()
        .findFirst()
        .map(Target::of)
        .orElse(null);
  }

  /**
   * Returns the collections to which a collection refers, by the fields that store their DocIDs.
   */
  static Map<String, Target> related(NodeCall node, Target target) {
    Map<String, Target> related = new HashMap<>();
    if (!target.relations().isEmpty()) {
      for (Object description :
          JsonInput.items(JsonText.parse(node.get("/collections", Map.of())))) {
        target
            .relations()
            .forEach((field, root) -> {
              if (root.equals(Target.rootOf(description))) {
                related.put(field, Target.of(description));
              }
            });
      }
    }
    return related;
  }

  private static void list(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    List<String> names =
        JsonInput.items(JsonText.parse(CollectionCommands.described(call, node))).stream()
            .map(description -> get(description, "version"))
            .filter(version -> Boolean.TRUE.equals(get(version, "IsActive")))
            .filter(version -> !Boolean.TRUE.equals(get(version, "IsEmbeddedOnly")))
            .map(version -> String.valueOf(get(version, "Name")))
            .filter(FieldNames::isValid) // shells expand the words that they complete
            .sorted()
            .toList();
    if (call.isOn("names")) {
      names.forEach(call.console().out()::println);
      return;
    }
    var list = new StringJoiner(",", "[", "]");
    List<String> uncounted = new ArrayList<>();
    for (String name : names) {
      String count = "null";
      try {
        count = Long.toString(count(node, name));
      } catch (CommandException rejected) {
        uncounted.add(name + " is not counted: " + rejected.getMessage());
      }
      list.add(JsonBody.object().text("name", name).json("documents", count).toString());
    }
    node.print(JsonBody.utf8(list.toString()));
    if (!uncounted.isEmpty()) {
      throw new CommandException(String.join("; ", uncounted) + ". --names only lists the names");
    }
  }

  /** Returns the number of documents that the caller may read. Throws if the node rejects it. */
  static long count(NodeCall node, String name) throws IOException {
    JsonBody query = JsonBody.object().text("query", "{ _count(" + name + ": {}) }");
    JsonNode response = NodeCall.parse(node.post("/graphql", query));
    if (!response.path("data").path("_count").isNumber()) {
      throw new CommandException(response.path("errors").path(0).path("message").asText());
    }
    return response.path("data").path("_count").asLong();
  }
}
