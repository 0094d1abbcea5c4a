package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Flag;
import io.defradb.text.ControlCharacters;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;
import java.util.TreeMap;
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
            Flag.on("yes", "Do not ask for confirmation, even if undelivered writes are stranded")
                .withShorthand('y'));
  }

  private static void apply(Call call, BooleanSupplier isTerminal) throws IOException {
    Console console = call.console();
    PrintStream out = console.out();
    String file = call.arguments().getFirst();
    boolean isInput = file.equals("-");
    byte[] yaml = JsonBody.utf8(isInput ? console.readInput() : console.readFile(file));
    NodeCall node = NodeCall.of(call);
    JsonNode plan = NodeCall.parse(node.send("POST", "/fleet/plan", Map.of(), yaml));
    String fleet = plan.path("fleet").asText();
    String number = plan.path("number").asText();
    plan.path("warnings")
        .forEach(it -> out.println("Warning: " + ControlCharacters.escape(it.asText())));
    if (plan.path("steps").isEmpty()) {
      if (!call.isOn("dry-run")) { // the hub stores which file was applied last
        node.send("POST", "/fleet/apply", Map.of("number", number), yaml);
      }
      out.println("No changes: fleet " + fleet + " stays at description " + number + ".");
      return;
    }
    out.println("Plan for description " + number + " of fleet " + fleet + ":");
    plan.path("steps").forEach(step -> out.println("  " + ControlCharacters.escape(step.asText())));
    StrandingCall.warn(out, plan);
    out.flush();
    if (call.isOn("dry-run")) {
      out.println("Nothing was changed (--dry-run).");
      return;
    }
    boolean asks = !call.isOn("yes") && !isInput && isTerminal.getAsBoolean();
    if (asks) {
      StrandingCall.requireConfirmation(console, "Apply this plan?", "the plan");
    }
    Map<String, String> parameters = new TreeMap<>(Map.of("number", number));
    if (call.isOn("yes") || (asks && !plan.path("strandings").isEmpty())) {
      parameters.put("confirm", "true");
    }
    node.send("POST", "/fleet/apply", parameters, yaml);
    out.println("Applied description " + number + ".");
  }
}
