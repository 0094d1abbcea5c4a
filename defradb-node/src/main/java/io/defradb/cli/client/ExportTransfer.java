package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.CommandException;
import io.defradb.client.oneshot.OneShotClient;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;

/** Passes an export between the node and the standard streams of a command. */
final class ExportTransfer {
  private static final int PART_BYTES = 1 << 20;
  private static final int HEAD_BYTES_MAX = 1 << 20;

  private ExportTransfer() {}

  /** Writes an export to standard output. */
  static void download(Call call, JsonBody request) throws IOException {
    if (call.isOn("history") && call.console().isOutputTerminal()) {
      throw new CommandException("a history is not written to a terminal: redirect the output");
    }
    try (OneShotClient.Opened opened =
        NodeCall.of(call).openResult("POST", "/backup/download", Map.of(), request.bytes())) {
      InputStream in = new BufferedInputStream(opened.body());
      try {
        JsonNode head = head(in);
        ImportProgress.printWarnings(head, call.console().err());
        if (in.transferTo(call.console().out()) != head.path("bytes").asLong()) {
          throw new EOFException("unexpected end of the response");
        }
      } catch (IOException cut) {
        throw new CommandException("the node stopped sending the export, which is incomplete", cut);
      }
    }
  }

  private static JsonNode head(InputStream in) throws IOException {
    var line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.size() == HEAD_BYTES_MAX) {
        throw new EOFException("the response does not begin with a line");
      }
      line.write(next);
    }
    return NodeCall.parse(line.toByteArray());
  }

  /** Sends standard input to the node, and returns the ID of the upload. */
  static String upload(Call call, NodeCall node) throws IOException {
    String id = UUID.randomUUID().toString();
    long offset = 0;
    InputStream in = call.console().in();
    for (byte[] part = in.readNBytes(PART_BYTES);
        part.length > 0;
        part = in.readNBytes(PART_BYTES)) {
      node.send(
          "POST",
          "/backup/upload",
          Map.of("id", id, "offset", Long.toString(offset)),
          Base64.getEncoder().encode(part));
      offset += part.length;
    }
    if (offset == 0) {
      throw new CommandException("standard input is empty");
    }
    return id;
  }
}
