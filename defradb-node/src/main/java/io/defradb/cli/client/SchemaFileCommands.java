package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.ExitStatusException;
import io.defradb.cli.command.Flag;
import io.defradb.client.NodeAnswer;
import io.defradb.text.ControlCharacters;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The CLI commands {@code defradb client schema apply} and {@code print}, which keep the types of a
 * node equal to SDL files.
 */
final class SchemaFileCommands {
  /** The exit code of a dry run that has found differences. */
  private static final int DRIFT = 2;

  private static final int FORBIDDEN = 403;

  private SchemaFileCommands() {}

  /** {@code isTerminal} tells whether a user can respond to a question. */
  static Command apply(BooleanSupplier isTerminal) {
    return Command.named(
            "apply",
            "Show how SDL files differ from the node's types, then apply them",
            call -> apply(call, isTerminal))
        .taking(Arguments.free("<file | ->..."))
        .with(
            Flag.list("file", "Files that hold the types, like the arguments").withShorthand('f'),
            Flag.on("dry-run", "Only show the plan, and exit with 2 if there is any difference"),
            Flag.on("yes", "Do not ask for confirmation").withShorthand('y'));
  }

  static Command print() {
    return Command.named("print", "Print the types as SDL", call -> print(call, call.text("name")))
        .with(Flag.text("name", "Only this type"));
  }

  private static void apply(Call call, BooleanSupplier isTerminal) throws IOException {
    Console console = call.console();
    List<String> files =
        Stream.concat(call.list("file").stream(), call.arguments().stream()).toList();
    var text = new StringJoiner("\n");
    for (String file : files) {
      text.add(file.equals("-") ? console.readInput() : console.readFile(file));
    }
    if (text.toString().isBlank()) {
      throw new CommandException("give the files with all types, such as schema.graphql");
    }
    byte[] sdl = JsonBody.utf8(text.toString());
    boolean asks = !call.isOn("yes") && !files.contains("-") && isTerminal.getAsBoolean();
    NodeCall node = NodeCall.of(call);
    NodeAnswer answer =
        node.answer(
            "POST",
            "/schema/apply",
            asks || call.isOn("dry-run") ? Map.of("dryRun", "true") : Map.of(),
            sdl);
    if (answer.status() == FORBIDDEN && call.isOn("dry-run")) {
      answer = node.answer("POST", "/schema/compare", Map.of(), sdl);
    }
    JsonNode plan = NodeCall.parse(NodeCall.result(answer));
    PrintStream out = console.out();
    boolean hasSteps = !plan.path("steps").isEmpty();
    if (hasSteps || plan.path("undeclared").isEmpty()) {
      out.println(hasSteps ? "Plan:" : "No changes: the declared types are equal to the node's.");
    }
    plan.path("steps").forEach(step -> out.println("  " + ControlCharacters.escape(step.asText())));
    plan.path("undeclared")
        .forEach(type ->
            out.println(
                "The node also has the type %1$s, which stays: declare it, or remove it with `collection drop --name %1$s`."
                    .formatted(type.asText())));
    out.flush();
    if (call.isOn("dry-run") && (hasSteps || !plan.path("undeclared").isEmpty())) {
      out.println("Nothing was changed (--dry-run).");
      throw new ExitStatusException(DRIFT);
    }
    if (hasSteps) {
      if (asks) {
        StrandingCall.requireConfirmation(console, "Apply this plan?", "the plan");
        node.send("POST", "/schema/apply", Map.of(), sdl);
      }
      out.println("Applied.");
      if (!plan.path("added").isEmpty() && hasReplicators(node)) {
        out.println(
            "A replicator sends only the types that it was given. To send a new type, pull it on the peer, and run `p2p replicator set` again.");
      }
    }
  }

  private static boolean hasReplicators(NodeCall node) throws IOException {
    try {
      return !NodeCall.parse(node.get("/p2p/replicators", Map.of())).isEmpty();
    } catch (CommandException withoutNetwork) {
      return false;
    }
  }

  private static void print(Call call, Optional<String> name) {
    call.console()
        .out()
        .writeBytes(
            NodeCall.of(call)
                .get("/schema/sdl", name.map(it -> Map.of("name", it)).orElse(Map.of())));
  }

  /**
   * Describes types as SDL if a person reads the output, and no flag selects versions. Returns
   * false if the caller must print JSON, also for a node that cannot print SDL.
   */
  static boolean describeForPerson(Call call, NodeCall node) {
    if (!node.isReadByPerson()
        || Stream.of("root", "version", "version-id", "collection-id", "get-inactive")
            .anyMatch(call::isGiven)) {
      return false;
    }
    NodeAnswer sdl =
        node.answer(
            "GET",
            "/schema/sdl",
            call.text("name").map(it -> Map.of("name", it)).orElse(Map.of()),
            null);
    if (sdl.isSuccess()) {
      call.console()
          .out()
          .println(sdl.text().strip() + "\n# --output json also shows the versions and their IDs.");
    }
    return sdl.isSuccess();
  }
}
