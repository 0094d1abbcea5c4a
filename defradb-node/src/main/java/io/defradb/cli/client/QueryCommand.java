package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.client.NodeAnswer;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.error.DefraException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The CLI command {@code defradb client query}, which sends a GraphQL query, mutation or
 * subscription to a node and prints the results. The request's errors are part of the result and do
 * not change the exit code 0, on which scripts rely.
 */
final class QueryCommand {
  private static final String EVENT = "data: ";

  private QueryCommand() {}

  static Command command() {
    return Command.named(
            "query", "Run a GraphQL query, mutation or subscription", QueryCommand::run)
        .taking(Arguments.free("[request | -]"))
        .with(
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
    OneShotClient.Opened opened;
    try {
      opened = node.open("POST", "/graphql", Map.of(), body.bytes());
    } catch (DefraException unreachable) {
      if (isSubscription(request)) {
        throw unreachable;
      }
      printResults(call, node, failed(unreachable.getMessage()));
      return;
    }
    try (opened) {
      if (opened.isEventStream()) {
        printEvents(call, node, opened.body());
      } else {
        printResults(call, node, answer(opened));
      }
    }
  }

  private static void printResults(Call call, NodeCall node, byte[] answer) throws IOException {
    call.console().err().println("------ Request Results ------");
    node.print(answer);
  }

  private static byte[] answer(OneShotClient.Opened opened) {
    try {
      NodeAnswer answer = new NodeAnswer(opened.status(), opened.body().readAllBytes());
      return answer.isSuccess() ? answer.body() : failed(NodeCall.errorText(answer));
    } catch (IOException interrupted) {
      return failed("the response was interrupted: " + interrupted.getMessage());
    }
  }

  private static byte[] failed(@Nullable String message) {
    return JsonBody.utf8(
        "{\"errors\":[{\"message\":"
            + JsonBody.quoted(String.valueOf(message))
            + "}],\"data\":null}");
  }

  private static void printEvents(Call call, NodeCall node, InputStream events) throws IOException {
    call.console().err().println("------ Subscription Results ------");
    var lines = new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith(EVENT)) {
        node.print(JsonBody.utf8(line.substring(EVENT.length())));
        call.console().out().flush();
      }
    }
  }

  /** Returns whether the first word outside of comments is {@code subscription}. */
  private static boolean isSubscription(String request) {
    for (String line : request.split("\n", -1)) {
      String text = line.strip();
      if (!text.isEmpty() && !text.startsWith("#")) {
        return text.startsWith("subscription");
      }
    }
    return false;
  }
}
