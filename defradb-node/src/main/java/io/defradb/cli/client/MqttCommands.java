package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The CLI commands {@code defradb client mqtt}. */
final class MqttCommands {
  private MqttCommands() {}

  static List<Entry> entries() {
    return List.of(
        Command.named(
                "discard",
                "Delete rejected messages",
                call -> send(call, "DELETE", "/mqtt/rejected", query(call, "up-to")))
            .taking(Arguments.none())
            .with(Flag.number("up-to", "Delete only the messages up to this number")),
        Command.named(
                "rejected",
                "List up to 100 rejected messages with their reasons",
                call -> send(call, "GET", "/mqtt/rejected", query(call, "after")))
            .taking(Arguments.none())
            .with(Flag.number("after", "List the messages after this number")),
        Command.named(
                "retry",
                "Store the rejected messages that fit the current rules",
                call -> send(call, "POST", "/mqtt/rejected/retry", Map.of()))
            .taking(Arguments.none()),
        Command.named(
                "status",
                "Show the connection to the broker, and count the messages",
                call -> send(call, "GET", "/mqtt", Map.of()))
            .taking(Arguments.none()));
  }

  private static Map<String, String> query(Call call, String flag) {
    return call.word(flag).map(value -> Map.of(flag.replace('-', '_'), value)).orElse(Map.of());
  }

  private static void send(Call call, String method, String path, Map<String, String> query)
      throws IOException {
    NodeCall node = NodeCall.of(call);
    node.print(node.send(method, path, query, null));
  }
}
