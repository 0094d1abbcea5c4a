package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The CLI commands {@code defradb client tx}, which open, commit and discard transactions on a
 * running node.
 */
final class TransactionCommands {
  private TransactionCommands() {}

  static List<Entry> entries() {
    return List.of(
        ActivityCommands.cancelTransaction(),
        Command.named(
                "commit",
                "Commit a transaction",
                call -> NodeCall.of(call).send("POST", path(call), Map.of(), null))
            .taking(Arguments.exactly(1, "<id>")),
        Command.named("create", "Open a transaction", TransactionCommands::create)
            .with(
                Flag.on("concurrent", "May be used by several requests at once"),
                Flag.on("read-only", "Reject writes")),
        Command.named(
                "discard",
                "Discard a transaction",
                call -> NodeCall.of(call).send("DELETE", path(call), Map.of(), null))
            .taking(Arguments.exactly(1, "<id>")),
        ActivityCommands.listTransactions());
  }

  private static void create(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    String path = call.isOn("concurrent") ? "/tx/concurrent" : "/tx";
    Map<String, String> parameters =
        call.isOn("read-only") ? Map.of("read_only", "true") : Map.of();
    node.print(node.send("POST", path, parameters, null));
  }

  private static String path(Call call) {
    return "/tx/" + Long.toUnsignedString(NodeCall.unsigned(call.arguments().getFirst()));
  }
}
