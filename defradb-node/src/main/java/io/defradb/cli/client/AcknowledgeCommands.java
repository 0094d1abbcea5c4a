package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.text.ControlCharacters;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The CLI commands that acknowledge withheld and lost writes and warnings: {@code defradb client
 * p2p acknowledge} for a node, and {@code defradb fleet acknowledge} for a member of its fleet.
 */
final class AcknowledgeCommands {
  private static final Flag YES =
      Flag.on("yes", "Without IDs, do not ask for confirmation").withShorthand('y');

  private AcknowledgeCommands() {}

  /** {@code isTerminal} tells whether a user can respond to a question. */
  static Command ofNode(BooleanSupplier isTerminal) {
    return Command.named(
            "acknowledge",
            "Hide withheld and lost writes, and warnings, until there are more",
            call -> {
              NodeCall node = NodeCall.of(call);
              JsonNode account = NodeCall.parse(node.get("/p2p/account", Map.of()));
              acknowledge(
                  call,
                  isTerminal,
                  account,
                  call.arguments(),
                  ids -> node.post("/p2p/acknowledge", JsonBody.object().texts("entries", ids)));
            })
        .taking(Arguments.atLeast(0, "[<id>...]"))
        .with(YES);
  }

  /** {@code isTerminal} tells whether a user can respond to a question. */
  static Command ofMember(BooleanSupplier isTerminal) {
    return Command.named(
            "acknowledge",
            "Hide a member's withheld and lost writes, and its warnings, until there are more",
            call -> {
              String name = call.arguments().get(0);
              NodeCall node = NodeCall.of(call);
              acknowledge(
                  call,
                  isTerminal,
                  member(NodeCall.parse(node.get("/fleet/status", Map.of())), name)
                      .at("/report/account"),
                  call.arguments().subList(1, call.arguments().size()),
                  ids ->
                      node.post(
                          "/fleet/acknowledge",
                          JsonBody.object().text("name", name).texts("entries", ids)));
            })
        .taking(Arguments.atLeast(1, "<name> [<id>...]"))
        .with(YES);
  }

  private static JsonNode member(JsonNode status, String name) {
    for (JsonNode member : status.path("members")) {
      if (name.equals(member.path("name").asText())
          || name.equals(member.path("peerId").asText())) {
        return member;
      }
    }
    throw new CommandException(
        "the fleet has no member with this name; `defradb fleet status` lists the names");
  }

  private static void acknowledge(
      Call call,
      BooleanSupplier isTerminal,
      JsonNode account,
      List<String> named,
      Consumer<List<String>> send)
      throws IOException {
    PrintStream out = call.console().out();
    List<String> shown = new ArrayList<>();
    for (String list : List.of("entries", "warnings")) {
      for (JsonNode entry : account.path(list)) {
        String id = entry.path("id").asText();
        if (named.isEmpty() || named.contains(id)) {
          shown.add(id);
          out.println(ControlCharacters.escape("[" + id + "] " + entry.path("text").asText()));
        }
      }
    }
    if (named.isEmpty() && shown.isEmpty()) {
      out.println("There is nothing to acknowledge.");
      return;
    }
    out.flush();
    for (String id : named) {
      if (!shown.contains(id)) {
        throw new CommandException(
            "no open entry has the ID " + id + ", so nothing was acknowledged");
      }
    }
    if (named.isEmpty() && !call.isOn("yes")) {
      if (!isTerminal.getAsBoolean()) {
        throw new CommandException("name the IDs of the entries, or run the command with --yes");
      }
      StrandingCall.requireConfirmation(
          call.console(), "Acknowledge these entries?", "the command");
    }
    send.accept(shown);
    out.println("Acknowledged " + shown.size() + (shown.size() == 1 ? " entry." : " entries."));
  }
}
