package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Flag;
import io.defradb.client.NodeAnswer;
import io.defradb.error.ErrorCode;
import io.defradb.text.ControlCharacters;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Sends a request that can strand the undelivered writes of a fleet's members. On a terminal, it
 * asks the user unless the hub can rule that out. In a script, it fails if the hub knows of such
 * writes, and otherwise prints the hub's warnings.
 *
 * @param isTerminal whether a user can respond to a question
 */
record StrandingCall(Call call, BooleanSupplier isTerminal) {
  static final Flag YES =
      Flag.on("yes", "Proceed even if undelivered writes are stranded").withShorthand('y');
  static final Flag WAIT =
      Flag.text(
          "wait", "Wait this long for the member's backlog, such as 30m, before asking or failing");

  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** Sends a request at once. {@code body} creates the request without a confirmation. */
  JsonNode post(String path, Supplier<JsonBody> body) throws IOException {
    return post(path, body, Duration.ZERO);
  }

  /** Sends a request when nothing is stranded any more, or at the end of {@link #WAIT}. */
  JsonNode postAfterWait(String path, Supplier<JsonBody> body) throws IOException {
    return post(
        path,
        body,
        call.text("wait")
            .map(it -> Duration.ofSeconds(FleetInviteCommand.seconds("wait", it)))
            .orElse(Duration.ZERO));
  }

  private JsonNode post(String path, Supplier<JsonBody> body, Duration wait) throws IOException {
    NodeCall node = NodeCall.of(call);
    boolean isConfirmed = call.isOn("yes");
    boolean asks = !isConfirmed && isTerminal.getAsBoolean();
    JsonBody first = body.get();
    if (asks || !wait.isZero()) {
      first.flag("strict", true);
    } else if (isConfirmed) {
      first.flag("confirm", true);
    }
    long deadline = System.nanoTime() + wait.toNanos();
    NodeAnswer answer = node.answer("POST", path, Map.of(), first.bytes());
    while (strands(answer) && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(PAUSE.toNanos());
      answer = node.answer("POST", path, Map.of(), first.bytes());
    }
    if (strands(answer) && (asks || isConfirmed)) {
      if (asks) {
        call.console().err().println(ControlCharacters.escape(NodeCall.errorText(answer)));
        requireConfirmation(call.console(), "Proceed now?", "the command");
      }
      answer = node.answer("POST", path, Map.of(), body.get().flag("confirm", true).bytes());
    }
    byte[] result = NodeCall.result(answer);
    JsonNode response = NodeCall.parse(result.length == 0 ? JsonBody.object().bytes() : result);
    warn(call.console().err(), response);
    return response;
  }

  private static boolean strands(NodeAnswer answer) {
    return !answer.isSuccess()
        && answer.text().contains("\"" + ErrorCode.STRANDS_DATA.name() + "\"");
  }

  /** Prints the strandings of a response. */
  static void warn(PrintStream out, JsonNode response) {
    for (JsonNode stranding : response.path("strandings")) {
      out.println("Warning: " + ControlCharacters.escape(stranding.path("message").asText()));
    }
  }

  /** Asks the user a question, and throws unless the reply is yes. */
  static void requireConfirmation(Console console, String question, String subject)
      throws IOException {
    console.err().print(question + " [y/N] ");
    console.err().flush();
    String reply =
        new BufferedReader(new InputStreamReader(console.in(), StandardCharsets.UTF_8)).readLine();
    if (reply == null || !reply.strip().matches("(?i)y|yes")) {
      throw new CommandException(subject + " was not confirmed, so nothing was changed");
    }
  }
}
