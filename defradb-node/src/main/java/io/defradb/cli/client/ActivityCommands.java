package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Entry;
import io.defradb.client.oneshot.OneShotClient;
import java.util.List;
import java.util.Map;

/** The CLI commands that list and cancel the transactions and requests of all callers. */
final class ActivityCommands {
  private static final String TRANSACTIONS = "/activity/transactions";
  private static final String REQUESTS = "/activity/requests";

  private ActivityCommands() {}

  static List<Entry> requests() {
    return List.of(
        cancel("Cancel a running request or stream", REQUESTS),
        LoginCommands.list("List the running requests and streams", REQUESTS));
  }

  static Command listTransactions() {
    return LoginCommands.list("List the open transactions of all callers", TRANSACTIONS);
  }

  static Command cancelTransaction() {
    return cancel("Discard the transaction of any caller", TRANSACTIONS);
  }

  private static Command cancel(String summary, String path) {
    return Command.named(
            "cancel",
            summary,
            call ->
                NodeCall.of(call)
                    .send(
                        "DELETE",
                        path + "/" + OneShotClient.escape(call.arguments().getFirst()),
                        Map.of(),
                        null))
        .taking(Arguments.exactly(1, "<id>"));
  }
}
