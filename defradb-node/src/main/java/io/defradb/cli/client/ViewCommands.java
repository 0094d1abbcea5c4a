package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The CLI commands {@code defradb client view}, which add database views and refresh materialized
 * ones.
 */
final class ViewCommands {
  private ViewCommands() {}

  static List<Entry> entries() {
    return List.of(
        Command.named("add", "Add a view: a query, and the types of its rows", ViewCommands::add)
            .taking(Arguments.between(2, 3, "<query> <sdl> [transform | -]"))
            .with(Flag.text("file", "File that holds the transform").withShorthand('f')),
        Command.named("refresh", "Refresh materialized views", ViewCommands::refresh)
            .with(CollectionCommands.picking().toArray(Flag[]::new)));
  }

  private static void refresh(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    // Nodes accept any collection here, because clients of the Go node refresh each one by name.
    JsonNode selected = NodeCall.parse(CollectionCommands.described(call, node));
    Optional<String> target =
        call.text("name").or(() -> call.text("version-id")).or(() -> call.text("collection-id"));
    if (target.isPresent()
        && selected.findValues("Sources").stream().allMatch(it -> it.findValue("Query") == null)) {
      throw new CommandException("not a view: " + target.get());
    }
    node.send("POST", "/view/refresh", CollectionCommands.picked(call), null);
  }

  private static void add(Call call) throws IOException {
    Optional<String> lens = call.textOrFile(2, "file");
    String transform = lens.map(LensCommands::checked).orElse("null");
    JsonBody body =
        JsonBody.object()
            .text("Query", call.arguments().get(0))
            .text("SDL", call.arguments().get(1))
            .json("Transform", transform);
    NodeCall node = NodeCall.of(call);
    node.printTypes(node.post("/view", body));
  }
}
