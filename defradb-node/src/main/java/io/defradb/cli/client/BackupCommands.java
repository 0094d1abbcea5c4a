package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.client.oneshot.OneShotClient;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The CLI commands {@code defradb client backup}, which make a running node export its documents to
 * a backup file or import them from one. The node reads and writes the file, relative to its own
 * working directory. The path {@code -} stands for the standard streams of the command.
 */
final class BackupCommands {
  private static final String STREAM = "-";

  private BackupCommands() {}

  static List<Entry> entries() {
    return List.of(
        Command.named(
                "export",
                "Write documents to a file of the node, or with - to standard output",
                BackupCommands::export)
            .taking(Arguments.exactly(1, "<path>"))
            .with(
                Flag.list("collections", "Only these collections").withShorthand('c'),
                Flag.text("format", "Format of the file: json")
                    .withShorthand('f')
                    .withDefault("\"json\""),
                Flag.on("pretty", "Pretty-print the JSON").withShorthand('p'),
                Flag.on("history", "Only the commits, as a CAR file"),
                Flag.on("values-only", "Only the current values, for a Go node or other types"),
                Flag.on("partial", "Accept that documents or values are left out"),
                Flag.on("types", "Include types and policies (default without --values-only)")),
        Command.named(
                "import",
                "Create the documents of a file of the node, or with - of standard input",
                BackupCommands::importFile)
            .taking(Arguments.exactly(1, "<path>"))
            .with(
                Flag.on("history", "Reject a file without commits"),
                Flag.on("values-only", "Create new documents from the values, without the commits"),
                Flag.on("partial", "Accept that documents, values or owners are left out")));
  }

  private static void importFile(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    String path = call.arguments().getFirst();
    JsonBody body =
        path.equals(STREAM)
            ? JsonBody.object().text("upload", ExportTransfer.upload(call, node))
            : JsonBody.object().text("filepath", path);
    addChoices(call, body).flag("progress", true);
    try (OneShotClient.Opened opened =
        node.openResult("POST", "/backup/import", Map.of(), body.bytes())) {
      new ImportProgress(call.console().err()).follow(opened.body());
    }
  }

  private static JsonBody addChoices(Call call, JsonBody body) {
    return body.flag("history", call.isOn("history"))
        .flag("valuesOnly", call.isOn("values-only"))
        .flag("partial", call.isOn("partial"))
        .flag("warnings", true);
  }

  private static void export(Call call) throws IOException {
    String format = call.text("format").orElse("json").toLowerCase(Locale.ROOT);
    if (!format.equals("json")) {
      throw new CommandException("invalid export format");
    }
    String path = call.arguments().getFirst();
    JsonBody body =
        addChoices(call, JsonBody.object())
            .text("filepath", path)
            .text("format", format)
            .flag("pretty", call.isOn("pretty"));
    if (call.isGiven("types")) {
      body.flag("types", call.isOn("types"));
    }
    if (call.isGiven("collections")) {
      body.texts("collections", call.list("collections"));
    }
    if (path.equals(STREAM)) {
      ExportTransfer.download(call, body);
      return;
    }
    byte[] response = NodeCall.of(call).post("/backup/export", body);
    if (response.length > 0) {
      ImportProgress.printWarnings(NodeCall.parse(response), call.console().err());
    }
  }
}
