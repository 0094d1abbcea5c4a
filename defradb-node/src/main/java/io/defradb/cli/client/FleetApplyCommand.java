package io.defradb.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Flag;
import io.defradb.text.ControlCharacters;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The CLI command {@code defradb fleet apply}, which shows the plan of a file and applies it. */
final class FleetApplyCommand {
  private FleetApplyCommand() {}

  /**
   * Returns the command.
   *
   * @param isTerminal whether a user can respond to a question
   */
  static Command command(BooleanSupplier isTerminal) {
    return Command.named(
            "apply",
            "Show the plan of a fleet.yaml, then create the fleet or roll out the change",
            call -> apply(call, isTerminal))
        .taking(Arguments.exactly(1, "<file>"))
        .with(
            Flag.on("dry-run", "Only show the plan"),
            Flag.on("yes", "Do not ask for confirmation on a terminal").withShorthand('y'));
  }

  private static void apply(Call call, BooleanSupplier isTerminal) throws IOException {
    Console console = call.console();
    PrintStream out = console.out();
    String file = call.arguments().get(0);
    boolean isInput = file.equals("-");
    byte[] yaml = JsonBody.utf8(isInput ? console.readInput() : console.readFile(file));
    NodeCall node = NodeCall.of(call);
    JsonNode plan = NodeCall.parse(node.send("POST", "/fleet/plan", Map.of(), yaml));
    String fleet = plan.path("fleet").asText();
    String number = plan.path("number").asText();
    if (plan.path("steps").isEmpty()) {
      out.println("No changes: fleet " + fleet + " stays at description " + number + ".");
      return;
    }
    out.println("Plan for description " + number + " of fleet " + fleet + ":");
    plan.path("steps").forEach(step -> out.println("  " + ControlCharacters.escape(step.asText())));
    out.flush();
    if (call.isOn("dry-run")) {
      out.println("Nothing was changed (--dry-run).");
      return;
    }
    if (!call.isOn("yes") && !isInput && isTerminal.getAsBoolean()) {
      requireConfirmation(console);
    }
    node.send("POST", "/fleet/apply", Map.of("number", number), yaml);
    out.println("Applied description " + number + ".");
  }

  private static void requireConfirmation(Console console) throws IOException {
    console.err().print("Apply this plan? [y/N] ");
    console.err().flush();
    String reply = new BufferedReader(new InputStreamReader(console.in(), UTF_8)).readLine();
    if (reply == null || !reply.strip().matches("(?i)y|yes")) {
      throw new CommandException("the plan was not confirmed, so nothing was changed");
    }
  }
}
