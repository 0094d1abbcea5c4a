package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.ExitStatusException;
import io.defradb.cli.command.Flag;
import io.defradb.error.DefraException;
import java.io.IOException;

/**
 * The CLI command {@code defradb fleet check}. Like {@code diff}, it exits with 1 if something
 * differs, and with 2 if it cannot tell.
 */
final class FleetCheckCommand {
  private static final int DIFFERENT = 1;
  private static final int UNVERIFIED = 2;

  private static final String LISTED = "20";

  private FleetCheckCommand() {}

  static Command command() {
    return Command.named(
            "check",
            "Compare what the members hold; exit with 1 if it differs, 2 if it is not verified",
            FleetCheckCommand::check)
        .with(
            Flag.list("collection", "Only these collections").withShorthand('c'),
            Flag.on("json", "Print JSON, with all fields"),
            Flag.list("label", "Only members with this label, as name=value"),
            Flag.number("limit", "Documents to list for each member and collection")
                .withDefault(LISTED),
            Flag.list("member", "Only these members"),
            Flag.on("repair", "Send what one member lacks and another has"));
  }

  private static void check(Call call) throws IOException {
    NodeCall node;
    byte[] response;
    try {
      node = NodeCall.of(call);
      response = node.post("/fleet/check", request(call));
    } catch (DefraException failure) {
      call.console().err().println("Error: " + failure.getMessage());
      throw new ExitStatusException(UNVERIFIED);
    }
    JsonNode check = NodeCall.parse(response);
    if (call.isOn("json")) {
      node.print(response);
    } else {
      FleetCheckText.lines(check).forEach(call.console().out()::println);
    }
    String result = check.path("result").asText();
    if (!result.equals("equal")) {
      throw new ExitStatusException(result.equals("different") ? DIFFERENT : UNVERIFIED);
    }
  }

  private static JsonBody request(Call call) {
    return JsonBody.object()
        .textsIfAny("members", call.list("member"))
        .textsIfAny("labels", FleetInviteCommand.labels(call))
        .textsIfAny("collections", call.list("collection"))
        .flag("repair", call.isOn("repair"))
        .json("limit", Long.toString(Long.parseLong(call.text("limit").orElse(LISTED))));
  }
}
