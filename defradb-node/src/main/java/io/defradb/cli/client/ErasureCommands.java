package io.defradb.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Group;
import io.defradb.cli.command.Terminal;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.error.DefraException;
import io.defradb.text.ControlCharacters;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The CLI commands below {@code defradb client erase}. */
final class ErasureCommands {
  private static final String ORDERS = "/erasure/orders";

  /** Identifies the status of an order whose documents stay, because they have other DocIDs. */
  private static final String WITHOUT_EFFECT = "has another ID than the order's";

  private ErasureCommands() {}

  static Group group() {
    return new Group(
        "erase",
        "Remove documents and their history from all nodes, permanently",
        List.of(),
        ErasureCommands::entries,
        EraseCommand.NAME);
  }

  private static List<Entry> entries() {
    Arguments peer = Arguments.exactly(1, "<peerID>");
    return List.of(
        EraseCommand.command(Terminal::isAttached),
        Command.named("export", "Print all orders, one per line", ErasureCommands::export),
        Command.named(
                "forget",
                "Stop trusting a peer, and waiting for its receipts",
                call -> changePeer(call, "DELETE"))
            .taking(peer),
        Command.named(
                "import", "Carry out exported orders, as after a restore", ErasureCommands::repeat)
            .taking(Arguments.exactly(1, "<file>")),
        Command.named("peers", "List the trusted and the known peers", ErasureCommands::peers),
        Command.named(
                "status",
                "Show which nodes have confirmed an order, or list all orders",
                ErasureCommands::status)
            .taking(Arguments.between(0, 1, "[<order>]")),
        Command.named("trust", "Accept all orders of a peer", call -> changePeer(call, "PUT"))
            .taking(peer));
  }

  private static void status(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    node.print(
        call.arguments().isEmpty()
            ? JsonBody.utf8(orders(node).toString())
            : node.get(ORDERS + "/" + OneShotClient.escape(call.arguments().getFirst()), Map.of()));
  }

  /** Returns the summaries of all orders, the oldest first. */
  private static List<JsonNode> orders(NodeCall node) throws IOException {
    List<JsonNode> orders = new ArrayList<>();
    JsonNode page;
    do {
      Map<String, String> after =
          orders.isEmpty() ? Map.of() : Map.of("after", id(orders.getLast()));
      page = NodeCall.parse(node.get(ORDERS, after));
      page.forEach(orders::add);
    } while (!page.isEmpty());
    orders.sort(Comparator.comparing(order -> Instant.parse(order.path("time").asText())));
    return orders;
  }

  private static String id(JsonNode status) {
    return status.path("order").asText();
  }

  private static void export(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    for (JsonNode order : orders(node)) {
      byte[] exported = node.get(ORDERS + "/" + id(order) + "/export", Map.of());
      call.console().out().println(new String(exported, UTF_8).strip());
    }
  }

  private static void repeat(Call call) throws IOException {
    String file = call.arguments().getFirst();
    String text = file.equals("-") ? call.console().readInput() : call.console().readFile(file);
    NodeCall node = NodeCall.of(call);
    List<String> lines = text.lines().filter(each -> !each.isBlank()).toList();
    List<Integer> failed = new ArrayList<>();
    String firstFailure = "";
    for (int number = 1; number <= lines.size(); number++) {
      try {
        repeat(call, node, lines.get(number - 1));
      } catch (CommandException failure) {
        String message = "order " + number + " of the file: " + failure.getMessage();
        if (failed.isEmpty()) {
          firstFailure = message;
        } else {
          call.warn(ControlCharacters.escape(message));
        }
        failed.add(number);
      } catch (DefraException unavailable) {
        throw new CommandException(
            "order "
                + number
                + " of the file and the remaining orders were not carried out"
                + (failed.isEmpty() ? "" : ", nor the orders " + failed)
                + ": "
                + unavailable.getMessage(),
            unavailable);
      }
    }
    if (!failed.isEmpty()) {
      throw new CommandException(
          "%s. Orders of the file that were not carried out: %s; carried out: %d"
              .formatted(firstFailure, failed, lines.size() - failed.size()));
    }
    node.print(JsonBody.object().json("orders", Integer.toString(lines.size())).bytes());
  }

  private static void repeat(Call call, NodeCall node, String order) throws IOException {
    JsonNode status =
        NodeCall.parse(node.send("POST", "/erasure/import", Map.of(), JsonBody.utf8(order)));
    JsonNode own = status.path("nodes").path(0);
    if (own.path("detail").asText().contains(WITHOUT_EFFECT)) {
      throw new CommandException(own.path("detail").asText());
    }
    if (own.has("detail")) {
      call.warn(
          ControlCharacters.escape(
              "order " + id(status) + " on this node: " + own.path("detail").asText()));
    }
  }

  private static void peers(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    node.print(node.get("/erasure/peers", Map.of()));
  }

  private static void changePeer(Call call, String method) {
    NodeCall.of(call)
        .send(
            method,
            "/erasure/peers/" + OneShotClient.escape(call.arguments().getFirst()),
            Map.of(),
            null);
  }
}
