package io.defradb.cli.client;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.text.ControlCharacters;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** The CLI commands {@code defradb client retention} and {@code defradb client storage}. */
final class RetentionCommands {
  private RetentionCommands() {}

  static List<Entry> entries() {
    Flag collection = Flag.text("collection", "Name of the collection").withShorthand('c');
    return List.of(
        Command.named(
                "delete",
                "Remove the policy of a collection; evicted documents stay evicted",
                call -> NodeCall.of(call).send("DELETE", path(call), Map.of(), null))
            .with(collection),
        Command.named("set", "Replace the policy of a collection", RetentionCommands::set)
            .with(
                collection,
                Flag.text(
                    "evict-after",
                    "Evict documents that have not changed for this time, such as 7d"),
                Flag.text("filter", "Evict only documents that match, in JSON or as in GraphQL"),
                Flag.text(
                    "max-size", "Remove the oldest data to stay below this size, such as 200MB"),
                Flag.list(
                    "keep-history", "Commits that a document keeps: a number, an age, or both"),
                Flag.list("keeper", "Peers that must have the data first, by address, ID or both"),
                Flag.number("confirmations", "Number of keepers that must confirm, instead of all"),
                Flag.text(
                    "connector", "Source connector that must have delivered the data to Kafka"),
                Flag.on("accept-limits", "Agree that only Kafka may have the removed data"),
                Flag.on("drop-unconfirmed", "Lose unconfirmed data instead of rejecting writes"),
                Flag.on("write-once", "Promise that no evicted document or key is written again"),
                Flag.on("dry-run", "Only show what the policy would remove")),
        Command.named(
                "status",
                "Show what the policies remove, what waits, and for whom",
                RetentionCommands::status)
            .with(collection));
  }

  static void storage(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    node.print(node.get("/storage", Map.of()));
  }

  private static void status(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    node.print(
        node.get(
            "/retention",
            call.text("collection").map(name -> Map.of("collection", name)).orElse(Map.of())));
  }

  private static void set(Call call) throws IOException {
    JsonBody body =
        JsonBody.object()
            .json("keepers", keepers(call))
            .flag("acceptLimits", call.isOn("accept-limits"))
            .flag("dropUnconfirmed", call.isOn("drop-unconfirmed"))
            .flag("writeOnce", call.isOn("write-once"));
    call.text("evict-after").ifPresent(value -> body.text("evictAfter", value));
    call.text("max-size").ifPresent(value -> body.text("maxSize", value));
    for (String name : List.of("filter", "confirmations", "connector")) {
      call.text(name).ifPresent(value -> body.text(name, value));
    }
    if (call.isGiven("keep-history")) {
      body.text("keepHistory", String.join(",", call.list("keep-history")));
    }
    NodeCall node = NodeCall.of(call);
    byte[] status =
        node.send(
            "PUT",
            path(call),
            Map.of("dry_run", Boolean.toString(call.isOn("dry-run"))),
            body.bytes());
    node.print(status);
    NodeCall.parse(status)
        .path("problems")
        .forEach(problem ->
            call.console().err().println("Warning: " + ControlCharacters.escape(problem.asText())));
  }

  /** Returns the keepers as JSON. The flag has also split JSON objects at their commas. */
  private static String keepers(Call call) {

    var keepers = new StringJoiner(",", "[", "]");
    for (Iterator<String> parts = call.list("keeper").iterator(); parts.hasNext(); ) {
      String peer = parts.next().strip();
      while (peer.startsWith("{") && !peer.endsWith("}") && parts.hasNext()) {
        peer += "," + parts.next().strip();
      }
      keepers.add(P2pCommands.peer(peer));
    }
    return keepers.toString();
  }

  private static String path(Call call) {
    return "/retention/"
        + OneShotClient.escape(
            call.text("collection")
                .orElseThrow(
                    () -> new CommandException("missing required flag. Flag: collection")));
  }
}
