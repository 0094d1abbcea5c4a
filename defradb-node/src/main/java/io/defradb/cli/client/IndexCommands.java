package io.defradb.cli.client;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.client.oneshot.OneShotClient;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The CLI commands {@code defradb client index}, which create, list and drop the secondary indexes
 * of a collection.
 */
final class IndexCommands {
  private static final Flag COLLECTION =
      Flag.text("collection", "Name of the collection").withShorthand('c');
  private static final String ALL = "/collections/indexes";
  private static final Flag NAME = Flag.text("name", "Name of the index").withShorthand('n');

  private IndexCommands() {}

  static List<Entry> entries() {
    return List.of(
        Command.named("create", "Index one or more fields", IndexCommands::create)
            .with(
                COLLECTION,
                Flag.list("fields", "Fields to index, each optionally with :ASC or :DESC"),
                NAME,
                Flag.on("unique", "Reject documents with the same values").withShorthand('u'))
            .requiring("collection", "fields"),
        Command.named(
                "drop",
                "Drop an index",
                call ->
                    send(
                        call,
                        "DELETE",
                        path(call) + "/" + OneShotClient.escape(call.text("name").orElseThrow()),
                        null))
            .with(COLLECTION, NAME)
            .requiring("collection", "name"),
        Command.named("list", "List indexes, of one collection or of all", IndexCommands::list)
            .with(COLLECTION));
  }

  private static void create(Call call) throws IOException {
    var fields = new StringJoiner(",", "[", "]");
    for (String field : call.list("fields")) {
      String[] parts = field.split(":", -1);
      if (parts.length > 2 || parts[0].isEmpty()) {
        throw new CommandException("invalid or malformed field description. Field: " + field);
      }
      String order = parts.length == 2 ? parts[1].toUpperCase(Locale.ROOT) : "ASC";
      if (!order.equals("ASC") && !order.equals("DESC")) {
        throw new CommandException("invalid order: expected ASC or DESC. Field: " + field);
      }
      fields.add(
          JsonBody.object()
              .text("Name", parts[0])
              .flag("Descending", order.equals("DESC"))
              .toString());
    }
    JsonBody body =
        JsonBody.object()
            .text("Name", call.text("name"))
            .json("Fields", fields.toString())
            .flag("Unique", call.isOn("unique"));
    NodeCall.of(call).print(send(call, "POST", path(call), body.bytes()));
  }

  private static void list(Call call) throws IOException {
    String path = collection(call).isEmpty() ? ALL : path(call);
    NodeCall.of(call).print(send(call, "GET", path, null));
  }

  /** Sends a request about the named collection, after checking that it exists. */
  private static byte[] send(Call call, String method, String path, byte @Nullable [] body)
      throws IOException {
    NodeCall node = NodeCall.of(call);
    if (!path.equals(ALL)) {
      String name = collection(call);
      byte[] found = node.get("/collections", Map.of("name", name));
      if (NodeCall.parse(found).isEmpty()) {
        throw new CommandException("collection not found. CollectionName: " + name);
      }
    }
    return node.send(method, path, Map.of(), body);
  }

  private static String path(Call call) {
    return "/collections/" + OneShotClient.escape(collection(call)) + "/indexes";
  }

  private static String collection(Call call) {
    return call.text("collection").orElse("");
  }
}
