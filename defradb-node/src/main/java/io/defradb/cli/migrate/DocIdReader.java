package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.CommandException;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.file.PrivateFiles;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Reads the IDs of all documents in a collection, including deleted ones, from the node that {@code
 * defradb migrate} copies. They are buffered in a temporary file, because a migration takes longer
 * than a node keeps a response open.
 */
final class DocIdReader implements AutoCloseable {
  private static final String EVENT = "data:";

  private final FileChannel file;
  private final BufferedReader docIds;

  DocIdReader(NodeApi node, String collection) throws IOException {
    this.file = PrivateFiles.openTemporary();
    try {
      copy(node, collection);
      this.docIds =
          new BufferedReader(Channels.newReader(file.position(0), StandardCharsets.UTF_8));
    } catch (IOException | RuntimeException failure) {
      file.close();
      throw failure;
    }
  }

  private void copy(NodeApi node, String collection) throws IOException {
    String path = "/collections/" + OneShotClient.escape(collection);
    try (OneShotClient.Opened opened = node.open(path, Map.of("show_deleted", "true"));
        var lines =
            new BufferedReader(new InputStreamReader(opened.body(), StandardCharsets.UTF_8))) {
      var out = new BufferedWriter(Channels.newWriter(file, StandardCharsets.UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(EVENT)) {
          JsonNode event = NodeApi.JSON.readTree(line.substring(EVENT.length()));
          String error = event.path("error").asText("");
          if (!error.isEmpty()) {
            throw new CommandException(node.url() + path + ": " + error);
          }
          out.write(event.path("docID").asText());
          out.newLine();
        }
      }
      out.flush();
    }
  }

  /** Returns the next DocIDs, at most {@code max}; empty at the end. */
  List<String> next(int max) throws IOException {
    List<String> next = new ArrayList<>(max);
    while (next.size() < max) {
      String docId = docIds.readLine();
      if (docId == null) {
        break;
      }
      next.add(docId);
    }
    return next;
  }

  @Override
  public void close() throws IOException {
    docIds.close();
  }
}
