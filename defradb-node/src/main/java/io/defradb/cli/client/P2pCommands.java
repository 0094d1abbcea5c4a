package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Group;
import io.defradb.cli.command.Terminal;
import io.defradb.client.NodeAnswer;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The CLI commands {@code defradb client p2p}, which configure and inspect replication between
 * peers: subscriptions, push targets (replicators), peer addresses and comparisons of two nodes'
 * documents.
 */
final class P2pCommands {
  private static final int WITHOUT_NETWORK = 400;

  private static final String PUBLIC_ON_PEER =
      "Warning: protected documents stay protected only on a Java node of this version whose type"
          + " has the policy. On any other peer they are public, unless they are registered there";
  private static final Arguments ONE_LIST = Arguments.exactly(1, "<one[,another...]>");

  private P2pCommands() {}

  static List<Entry> entries() {
    return List.of(
        Command.named(
            "account",
            "Show the pending, withheld and lost writes, and the warnings",
            call -> {
              NodeCall node = NodeCall.of(call);
              node.print(node.get("/p2p/account", Map.of()));
            }),
        AcknowledgeCommands.ofNode(Terminal::isAttached),
        new Group(
            "admission", "The peers on other machines that may sync", AdmissionCommands::entries),
        new Group("collection", "Subscriptions to collections", P2pCommands::collections),
        Command.named(
                "compare", "List the documents that differ from a peer's", P2pCommands::compare)
            .taking(Arguments.exactly(1, "<peer>"))
            .with(
                Flag.list("collection", "Only these collections").withShorthand('c'),
                Flag.number("limit", "Maximum number of documents").withDefault("1000")),
        Command.named(
                "digest",
                "Show digests that are equal on nodes with the same documents",
                P2pCommands::digest)
            .with(Flag.list("collection", "Only these collections").withShorthand('c')),
        new Group("document", "Subscriptions to documents", P2pCommands::documents),
        Command.named(
            "info",
            "Show the node's peer ID and addresses, and how peers reach it",
            P2pCommands::info),
        new Group("replicator", "Peers to which commits are pushed", P2pCommands::replicators),
        Command.named(
            "status",
            "Show the progress of each replicator",
            call -> {
              NodeCall node = NodeCall.of(call);
              node.print(node.get("/p2p/status", Map.of()));
            }));
  }

  private static List<Entry> collections() {
    return List.of(
        Command.named(
                "add",
                "Subscribe to collections",
                call ->
                    sendNames(
                        call,
                        "POST",
                        "/p2p/collections",
                        call.isOn("new-only") ? Map.of("new_only", "true") : Map.of()))
            .taking(ONE_LIST)
            .with(Flag.on("new-only", "Only changes from now on; fetch no existing documents")),
        listed("/p2p/collections", "List the subscribed collections"),
        followed("remove", "DELETE", "/p2p/collections", "Unsubscribe from collections"));
  }

  private static List<Entry> documents() {
    return List.of(
        followed("add", "POST", "/p2p/documents", "Subscribe to documents"),
        listed("/p2p/documents", "List the subscribed documents"),
        followed("remove", "DELETE", "/p2p/documents", "Unsubscribe from documents"),
        Command.named("sync", "Fetch documents from peers now", P2pCommands::sync)
            .taking(Arguments.atLeast(1, "<collection> [docID...]"))
            .with(
                Flag.text(
                    "filter",
                    "Instead of DocIDs, all documents that match, in JSON or as in GraphQL; waits up to 10m"),
                Flag.duration("timeout", "How long to wait").withDefault("5s")));
  }

  private static List<Entry> replicators() {
    return List.of(
        replicator("delete", "DELETE", "Stop pushing commits to a peer"),
        listed("/p2p/replicators", "List the peers to which commits are pushed"),
        replicator("set", "POST", "Push commits to a peer, given by its address, its ID or both")
            .with(
                Flag.text(
                    "filter",
                    "Only documents that match: a JSON object of GraphQL filters by collection,"
                        + " such as {\"User\": {\"age\": {\"_gt\": 21}}}; {} for all of a"
                        + " collection"),
                Flag.on(
                    "trusted",
                    "Also push protected documents that the peer may not read; =false: stop")));
  }

  /**
   * Shows the node's peer ID and addresses. As in the Go node, a node without a network is shown as
   * a peer without an ID; scripts rely on it.
   */
  private static void info(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    NodeAnswer answer = node.answer("GET", "/p2p/info", Map.of(), null);
    if (answer.status() == WITHOUT_NETWORK) {
      node.print(JsonBody.utf8("{\"ID\":\"\",\"Addrs\":[]}"));
    } else {
      node.print(NodeCall.result(answer));
      explainReach(call, node);
    }
  }

  private static void digest(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    List<String> collections = call.list("collection");
    node.print(
        node.get(
            "/p2p/digest",
            collections.isEmpty()
                ? Map.of()
                : Map.of("collections", String.join(",", collections))));
  }

  private static void compare(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    long limit = Long.parseLong(call.text("limit").orElse("1000"));
    JsonBody body =
        JsonBody.object()
            .json("Info", peer(call.arguments().getFirst().strip()))
            .textsIfAny("Collections", call.list("collection"))
            .json("Limit", Long.toString(limit));
    byte[] response = node.post("/p2p/compare", body);
    node.print(response);
    JsonNode differences = NodeCall.parse(response);
    long documents = differences.findValues("Kind").size();
    if (documents < differences.size()) {
      throw new CommandException("a collection was not compared completely; read its Error");
    }
    if (documents >= limit) {
      throw new CommandException("the list has reached --limit, so further documents may differ");
    }
  }

  /**
   * Prints to standard error, apart from the JSON, how peers reach the node and how each one is
   * connected. Prints nothing if the node does not report it.
   */
  private static void explainReach(Call call, NodeCall node) throws IOException {
    NodeAnswer answer = node.answer("GET", "/p2p/reach", Map.of(), null);
    if (!answer.isSuccess()) {
      return;
    }
    JsonNode reach = NodeCall.parse(answer.body());
    for (JsonNode note : reach.path("Notes")) {
      call.console().err().println(note.asText());
    }
    for (JsonNode open : reach.path("Connections")) {
      call.console()
          .err()
          .println(
              "Connected "
                  + (open.path("Relayed").asBoolean() ? "through a relay" : "directly")
                  + ": "
                  + open.path("ID").asText()
                  + " at "
                  + open.path("Addr").asText());
    }
  }

  private static Command followed(String name, String method, String path, String summary) {
    return Command.named(name, summary, call -> sendNames(call, method, path, Map.of()))
        .taking(ONE_LIST);
  }

  private static void sendNames(Call call, String method, String path, Map<String, String> query) {
    List<String> names = names(call.arguments().getFirst());
    NodeCall.of(call).send(method, path, query, JsonBody.utf8(JsonBody.array(names)));
  }

  /** Splits a list at its commas, and rejects an empty item. */
  static List<String> names(String list) {
    List<String> names = Arrays.stream(list.split(",", -1)).map(String::strip).toList();
    if (names.contains("")) {
      throw new CommandException("the list \"" + list + "\" has an empty item");
    }
    return names;
  }

  private static Command listed(String path, String summary) {
    return Command.named(
        "getall",
        summary,
        call -> {
          NodeCall node = NodeCall.of(call);
          node.print(node.get(path, Map.of()));
        });
  }

  private static void sync(Call call) throws IOException {
    List<String> given = call.arguments();
    Optional<String> filter = call.text("filter");
    if (filter.isEmpty() && given.size() < 2) {
      throw new CommandException("requires at least 2 arg(s), only received 1");
    }
    JsonBody body =
        JsonBody.object()
            .text("collectionName", given.get(0))
            .textsIfAny("docIDs", given.subList(1, given.size()))
            .text(
                "timeout",
                call.text("timeout")
                    .or(() -> filter.isEmpty() ? Optional.of("5s") : Optional.empty()));
    filter.ifPresent(conditions -> body.text("filter", conditions));
    NodeCall node = NodeCall.of(call);
    byte[] response = node.post("/p2p/documents/sync", body);
    if (filter.isPresent()) {
      if (response.length == 0) {
        throw new CommandException("this node cannot sync by a filter");
      }
      node.print(response);
    }
  }

  private static Command replicator(String name, String method, String summary) {
    return Command.named(
            name,
            summary,
            call -> {
              String given = call.arguments().getFirst().strip();
              String peer = peer(given);
              JsonBody body =
                  JsonBody.object()
                      .json("Info", peer)
                      .texts("Collections", call.list("collection"));
              List<String> docIds = call.list("docID");
              if (!docIds.isEmpty()) {
                body.texts("DocIDs", docIds);
              }
              if (call.text("filter").isPresent()) {
                body.json("Filter", JsonBody.checkedObject(call.text("filter").get()));
              }
              if (call.text("trusted").isPresent()) {
                body.flag("Trusted", call.isOn("trusted"));
              }
              NodeCall node = NodeCall.of(call);
              node.send(method, "/p2p/replicators", Map.of(), body.bytes());
              if (call.text("trusted").isPresent() && call.isOn("trusted")) {
                call.console().err().println(PUBLIC_ON_PEER);
              }
              if (method.equals("POST") && peer.equals(peer(given, List.of()))) {
                reportLookup(call, node, given);
              }
            })
        .taking(Arguments.exactly(1, "<peer>"))
        .with(
            Flag.list("collection", "Only these collections").withShorthand('c'),
            Flag.list("docID", "Only these documents"));
  }

  /**
   * Reports a replicator's peer that is not connected yet. A node keeps searching for a peer
   * without an address, so a mistyped ID would go unnoticed. Prints nothing if the node does not
   * return its status.
   */
  private static void reportLookup(Call call, NodeCall node, String id) throws IOException {
    NodeAnswer status = node.answer("GET", "/p2p/status", Map.of(), null);
    if (!status.isSuccess()) {
      return;
    }
    for (JsonNode replicator : NodeCall.parse(status.body())) {
      if (replicator.path("ID").asText().equals(id) && !replicator.path("Connected").asBoolean()) {
        call.console().err().println("Not connected to " + id + " yet; the node is looking for it");
      }
    }
  }

  /**
   * Returns a peer as JSON. The text is JSON, a multiaddress with or without a peer ID, or a peer
   * ID.
   */
  static String peer(String text) {
    if (!text.startsWith("/")) {
      return text.startsWith("{") || text.isEmpty() || JsonSyntaxCheck.find(text) == null
          ? JsonBody.checked(text)
          : peer(text, List.of());
    }
    int split = text.lastIndexOf("/p2p/");
    return split < 0
        ? peer("", List.of(text))
        : peer(text.substring(split + "/p2p/".length()), List.of(text.substring(0, split)));
  }

  private static String peer(String id, List<String> addresses) {
    return JsonBody.object().text("ID", id).texts("Addrs", addresses).toString();
  }
}
