package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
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
            .with(Flag.number("up-to", "Delete only the messages up to this number")),
        Command.named(
                "rejected",
                "List up to 100 rejected messages with their reasons; on a hub, also samples of its members",
                call ->
                    send(
                        call,
                        "GET",
                        call.isOn("members") ? "/mqtt/rejected/members" : "/mqtt/rejected",
                        query(call, "after")))
            .with(
                Flag.number("after", "List the messages after this number"),
                Flag.on(
                    "members",
                    "List only the samples, which needs only the right to read their collections")),
        Command.named(
            "retry", "Store the rejected messages that fit the current rules", MqttCommands::retry),
        Command.named(
            "status",
            "Show the connection to the broker, and count the messages",
            call -> send(call, "GET", "/mqtt", Map.of())),
        Command.named(
                "try",
                "Show the documents that a message would give, or why it is rejected",
                MqttCommands::preview)
            .taking(Arguments.exactly(2, "<topic> <payload | ->"))
            .with(
                Flag.text("file", "File of rules, or a fleet.yaml; default: the node's rules")
                    .withShorthand('f'),
                Flag.list(
                    "label",
                    "Label of the member, as NAME=VALUE, for the placeholders of a fleet.yaml")));
  }

  private static void retry(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    byte[] counts = node.send("POST", "/mqtt/rejected/retry", Map.of(), null);
    node.print(counts);
    if (NodeCall.parse(counts).path("rejected").asLong() > 0) {
      throw new CommandException("messages are still rejected: `mqtt rejected` lists the reasons");
    }
  }

  private static void preview(Call call) throws IOException {

    JsonBody body =
        JsonBody.object()
            .text("topic", call.arguments().getFirst())
            .text("payload", call.argument(1).orElseThrow())
            .text("rules", call.text("file").map(call.console()::readFile))
            .textsIfAny("labels", FleetInviteCommand.labels(call));
    NodeCall node = NodeCall.of(call);
    byte[] readings = node.post("/mqtt/try", body);
    node.print(readings);
    List<String> results =
        NodeCall.parse(readings).valueStream().map(it -> it.path("result").asText()).toList();
    if (results.isEmpty() || results.contains("rejected")) {
      throw new CommandException(
          results.isEmpty() ? "no rule matches the topic" : "the message would be rejected");
    }
  }

  private static Map<String, String> query(Call call, String flag) {
    return call.text(flag).map(value -> Map.of(flag.replace('-', '_'), value)).orElse(Map.of());
  }

  private static void send(Call call, String method, String path, Map<String, String> query)
      throws IOException {
    NodeCall node = NodeCall.of(call);
    node.print(node.send(method, path, query, null));
  }
}
