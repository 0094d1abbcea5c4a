package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.migrate.ProtectedDocuments.Grant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the new node of {@code defradb migrate} fetch documents with their commit history from the
 * old node, over a peer-to-peer connection.
 */
final class DocumentTransfer {
  private static final String PATH = "/p2p/documents/fetch";

  /** The maximum number of older CIDs in one request. */
  private static final int KNOWN_MAX = 20_000;

  private static final String KEY_MISSING =
      "encrypted, and the old node does not give its keys to peers";

  private final NodeApi source;
  private final NodeApi target;
  private final JsonNode peer;
  private final String readerRelation;

  /**
   * @param peer ID and addresses of the old node as {@code {"ID","Addrs"}}
   * @param readerRelation relation that grants read access to a protected document
   */
  DocumentTransfer(NodeApi source, NodeApi target, JsonNode peer, String readerRelation) {
    this.source = source;
    this.target = target;
    this.peer = peer;
    this.readerRelation = readerRelation;
  }

  /**
   * Connects the new node to the old one.
   *
   * @throws CommandException with advice, if the connection fails
   */
  void connect(CollectionInfo any) {
    try {
      target.post(PATH, request(any));
    } catch (CommandException unreachable) {
      throw new CommandException(
          unreachable.getMessage()
              + "\nThe new node must reach the old one as a peer. On another machine the old one"
              + " listens for it with --p2paddr /ip4/0.0.0.0/tcp/9171",
          unreachable);
    }
  }

  /**
   * Fetches documents of one collection.
   *
   * @param heads heads on the old node by DocID; an empty DocID stands for the collection's own
   *     commits
   * @return reasons for missing documents, by DocID
   */
  Map<String, String> fetch(CollectionInfo collection, Map<String, List<Head>> heads)
      throws IOException {
    return collection.isProtected() && !heads.containsKey("")
        ? fetchProtected(collection, heads)
        : fetch(target, collection, heads);
  }

  /**
   * Fetches protected documents. Those without an owner stay open; the others belong to the caller
   * on the new node, too.
   */
  private Map<String, String> fetchProtected(
      CollectionInfo collection, Map<String, List<Head>> heads) throws IOException {
    String reader = target.get("/node/identity", Map.of()).path("DID").asText("");
    var documents = new ProtectedDocuments(source, collection.name(), readerRelation, reader);
    Map<String, String> problems = new HashMap<>();
    Map<String, List<Head>> owned = new LinkedHashMap<>();
    Map<String, List<Head>> open = new LinkedHashMap<>();
    try (var access = new TemporaryAccess(documents)) {
      for (Map.Entry<String, List<Head>> document : heads.entrySet()) {
        String docId = document.getKey();
        switch (access.grant(docId)) {
          case Grant.Granted _ -> owned.put(docId, document.getValue());
          case Grant.Open _ -> open.put(docId, document.getValue());
          case Grant.Refused(String reason) ->
              problems.put(docId, "this identity may not move it: " + reason);
        }
      }
      problems.putAll(fetch(target, collection, owned));
      problems.putAll(fetch(target.anonymous(), collection, open));
    }
    return problems;
  }

  private Map<String, String> fetch(
      NodeApi node, CollectionInfo collection, Map<String, List<Head>> heads) {
    Map<String, String> problems = new HashMap<>();
    var histories = new LongHistories(source);
    ObjectNode request = request(collection);
    int known = 0;
    for (Map.Entry<String, List<Head>> document : heads.entrySet()) {
      String docId = document.getKey();
      List<String> cids = document.getValue().stream().map(Head::cid).toList();
      List<String> below = new ArrayList<>();
      for (Head head : document.getValue()) {
        List<String> parts = histories.parts(head);
        for (String older : parts.subList(0, parts.size() - 1)) {
          ObjectNode part = request(collection);
          add(part, docId, List.of(older), histories.below(older, head.height()));
          send(node, part, problems);
        }
        below.addAll(histories.below(head.cid(), head.height()));
      }
      add(request, docId, cids, below);
      known += below.size();
      if (known > KNOWN_MAX) {
        send(node, request, problems);
        request = request(collection);
        known = 0;
      }
    }
    send(node, request, problems);
    return problems;
  }

  private ObjectNode request(CollectionInfo collection) {
    ObjectNode request = NodeApi.JSON.createObjectNode().put("Collection", collection.name());
    request.set("Info", peer);
    request.putArray("Documents");
    return request;
  }

  private static void add(
      ObjectNode request, String docId, List<String> heads, List<String> below) {
    ObjectNode document = request.withArray("Documents").addObject().put("DocID", docId);
    document.set("Heads", NodeApi.JSON.valueToTree(heads));
    document.set("Below", NodeApi.JSON.valueToTree(below));
  }

  private static void send(NodeApi node, ObjectNode request, Map<String, String> problems) {
    if (request.path("Documents").isEmpty()) {
      return;
    }
    for (JsonNode result : node.post(PATH, request)) {
      String docId = result.path("DocID").asText();
      switch (result.path("State").asText()) {
        case "applied" -> problems.remove(docId);
        case "key_missing" -> problems.put(docId, KEY_MISSING);
        default -> problems.put(docId, result.path("Error").asText());
      }
    }
  }
}
