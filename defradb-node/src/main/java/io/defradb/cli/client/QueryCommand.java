package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.config.Settings;
import io.defradb.client.oneshot.OneShotClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/**
 * The CLI command {@code defradb client query}, which sends a GraphQL query, mutation or
 * subscription to a node and prints the results. A response with errors is printed, and then fails
 * the command.
 */
final class QueryCommand {
  private static final String EVENT = "data: ";
  private static final String FAIL = "fail";

  private QueryCommand() {}

  static Command command() {
    return Command.named(
            "query", "Run a GraphQL query, mutation or subscription", QueryCommand::run)
        .taking(Arguments.between(0, 1, "[request | -]"))
        .with(
            Flag.on(FAIL, "Exit with 1 if the response has errors; also set by DEFRA_FAIL")
                .withDefault("true"),
            Flag.text("file", "File that holds the request").withShorthand('f'),
            Flag.text("operation", "Name of the operation to run").withShorthand('o'),
            Flag.text("variables", "Variables, a JSON object").withShorthand('v'));
  }

  private static void run(Call call) throws IOException {
    String request = call.textOrFile(0, "file").orElse("");
    if (request.isEmpty()) {
      throw new CommandException("request cannot be empty");
    }
    JsonBody body = JsonBody.object().text("query", request);
    call.text("operation").ifPresent(name -> body.text("operationName", name));
    Optional<String> variables = call.text("variables");
    if (variables.isPresent()) {
      body.json("variables", JsonBody.checkedObject(variables.get()));
    }
    NodeCall node = NodeCall.of(call);
    Settings settings = Settings.of(call);
    boolean isChosen = call.isGiven(FAIL) || settings.variable(Settings.FAIL).isPresent();
    boolean failsOnErrors = !isChosen || settings.isOn(FAIL, Settings.FAIL);
    try (OneShotClient.Opened opened =
        node.openResult("POST", "/graphql", Map.of(), body.bytes())) {
      if (opened.isEventStream()) {
        printEvents(call, node, opened.body(), failsOnErrors);
      } else {
        byte[] response = response(opened);
        call.console().err().println("------ Request Results ------");
        print(node, response, failsOnErrors);
      }
    }
  }

  private static byte[] response(OneShotClient.Opened opened) {
    try {
      return opened.body().readAllBytes();
    } catch (IOException interrupted) {
      throw new CommandException(
          "the response was interrupted: " + interrupted.getMessage(), interrupted);
    }
  }

  private static void print(NodeCall node, byte[] response, boolean failsOnErrors)
      throws IOException {
    node.print(response);
    if (failsOnErrors) {
      JsonNode errors = NodeCall.parse(response).path("errors");
      if (!errors.isEmpty()) {
        throw new CommandException(errors.path(0).path("message").asText());
      }
    }
  }

  /** Prints the events of a subscription, which never ends regularly. */
  private static void printEvents(
      Call call, NodeCall node, InputStream events, boolean failsOnErrors) throws IOException {
    call.console().err().println("------ Subscription Results ------");
    var lines = new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8));
    while (true) {
      String line = nextLine(lines);
      if (line.startsWith(EVENT)) {
        print(node, JsonBody.utf8(line.substring(EVENT.length())), failsOnErrors);
        call.console().out().flush();
      }
    }
  }

  private static String nextLine(BufferedReader lines) {
    IOException cause = null;
    try {
      String line = lines.readLine();
      if (line != null) {
        return line;
      }
    } catch (IOException interrupted) {
      cause = interrupted;
    }
    throw new CommandException(
        "the subscription has ended: the node has stopped, the token has expired, or the collection"
            + " was dropped",
        cause);
  }
}
