package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The CLI command {@code defradb fleet status}, which lists members as a table or as JSON. */
final class FleetStatusCommand {
  private FleetStatusCommand() {}

  static Command command() {
    return Command.named("status", "Show each member and its last report", FleetStatusCommand::show)
        .with(
            Flag.on("json", "Print JSON, with all fields"),
            Flag.list("label", "Only members with this label, as name=value"),
            Flag.list("state", "Only members in these states: " + stateNames()));
  }

  private static void show(Call call) throws IOException {
    List<String> states =
        call.list("state").stream().map(state -> state.toLowerCase(Locale.ROOT)).toList();
    if (!FleetTable.STATES.containsAll(states)) {
      throw new CommandException("--state must be one of " + stateNames());
    }
    Map<String, String> labels = FleetInviteCommand.labels(call);
    NodeCall node = NodeCall.of(call);
    JsonNode status = NodeCall.parse(node.get("/fleet/status", Map.of()));
    List<JsonNode> members = new ArrayList<>();
    for (JsonNode member : status.path("members")) {
      boolean isInState = states.isEmpty() || states.contains(member.path("state").asText());
      if (isInState && hasLabels(member, labels)) {
        members.add(member);
      }
    }
    if (call.isOn("json")) {
      ((ObjectNode) status).putArray("members").addAll(members);
      node.print(JsonBody.utf8(status.toString()));
    } else {
      FleetTable.lines(status, members).forEach(call.console().out()::println);
    }
  }

  private static boolean hasLabels(JsonNode member, Map<String, String> labels) {
    return labels.entrySet().stream()
        .allMatch(it -> it.getValue().equals(member.path("labels").path(it.getKey()).textValue()));
  }

  private static String stateNames() {
    return String.join(", ", FleetTable.STATES);
  }
}
