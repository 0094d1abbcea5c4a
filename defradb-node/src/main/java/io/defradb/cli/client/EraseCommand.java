package io.defradb.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Flag;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.error.DefraException;
import io.defradb.text.ControlCharacters;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The CLI command {@code defradb client erase}. It shows a preview, and then erases exactly the
 * documents of that preview.
 */
final class EraseCommand {
  static final String NAME = "documents";
  private static final int SHOWN_MAX = 10;

  private EraseCommand() {}

  static Command command(BooleanSupplier isTerminal) {
    return Command.named(
            NAME,
            "Erase documents by DocID or filter; this is the default command",
            call -> erase(call, isTerminal))
        .taking(Arguments.free("[<docID>...]"))
        .with(
            Flag.text("collection", "Name of the collection").withShorthand('c'),
            Flag.text("filter", "Erase the documents that match, in JSON or as in GraphQL"),
            Flag.on("dry-run", "Only show the documents"),
            Flag.on("force", "Also erase DocIDs of which this node has no trace"),
            Flag.on("yes", "Do not ask for confirmation").withShorthand('y'))
        .requiring("collection");
  }

  private static void erase(Call call, BooleanSupplier isTerminal) throws IOException {
    String collection = call.text("collection").orElseThrow();
    if (call.isGiven("filter") != call.arguments().isEmpty()) {
      throw new CommandException("select the documents either by DocIDs or by --filter");
    }
    JsonBody selection = JsonBody.object().text("collection", collection);
    call.text("filter")
        .ifPresentOrElse(
            filter -> selection.text("filter", filter),
            () -> selection.texts("docIDs", call.arguments()));
    NodeCall node = NodeCall.of(call);
    byte[] response = node.post("/erasure/preview", selection);
    if (call.isOn("dry-run")) {
      node.print(response);
      return;
    }
    JsonNode preview = NodeCall.parse(response);
    List<String> docIds = new ArrayList<>();
    preview.path("docIDs").forEach(docId -> docIds.add(docId.asText()));
    show(call.console().err(), collection, docIds, preview);
    if (docIds.isEmpty()) {
      throw new CommandException("no document matches, so nothing was erased");
    }
    if (!preview.path("unknown").isEmpty() && !call.isOn("force")) {
      throw new CommandException(
          "this node has no trace of "
              + preview.path("unknown").get(0).asText()
              + ", so nothing was erased. Use --force to erase it from the other nodes");
    }
    if (!call.isOn("yes")) {
      requireConfirmation(call.console(), isTerminal);
    }
    for (int from = 0; from < docIds.size(); from += ErasureOrder.DOCUMENTS_MAX) {
      List<String> some =
          docIds.subList(from, Math.min(docIds.size(), from + ErasureOrder.DOCUMENTS_MAX));
      try {
        node.print(
            node.send(
                "POST",
                "/erasure/orders",
                Map.of("force", Boolean.toString(call.isOn("force"))),
                JsonBody.object().text("collection", collection).texts("docIDs", some).bytes()));
      } catch (DefraException failure) {
        call.console().err().println("These documents are not known to be erased:");
        docIds
            .subList(from, docIds.size())
            .forEach(docId -> call.console().err().println("  " + docId));
        throw failure;
      }
    }
  }

  private static void show(PrintStream err, String name, List<String> docIds, JsonNode preview) {
    err.println(
        "Documents of %s to erase: %d (already deleted: %d)"
            .formatted(name, docIds.size(), preview.path("deleted").asInt()));
    docIds.stream().limit(SHOWN_MAX).forEach(docId -> err.println("  " + docId));
    if (docIds.size() > SHOWN_MAX) {
      err.println("  and " + (docIds.size() - SHOWN_MAX) + " more; --dry-run lists all");
    }
    preview
        .path("warnings")
        .forEach(warning -> err.println("Warning: " + ControlCharacters.escape(warning.asText())));
  }

  private static void requireConfirmation(Console console, BooleanSupplier isTerminal)
      throws IOException {
    if (!isTerminal.getAsBoolean()) {
      throw new CommandException("an erasure cannot be undone: run the command again with --yes");
    }
    console.err().print("Erase them and their history from all nodes, permanently? [y/N] ");
    console.err().flush();
    String reply = new BufferedReader(new InputStreamReader(console.in(), UTF_8)).readLine();
    if (reply == null || !reply.strip().matches("(?i)y|yes")) {
      throw new CommandException("the erasure was not confirmed, so nothing was erased");
    }
  }
}
