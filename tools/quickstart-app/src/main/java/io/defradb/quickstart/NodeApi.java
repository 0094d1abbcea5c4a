package io.defradb.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.quickstart.server.QuickstartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The quickstart's client of a DefraDB node's HTTP API: adds the schema, reads and changes sample
 * documents, and sets up replication.
 */
final class NodeApi {
  private static final String AIRPORTS =
      "{ Airport { _docID iata name city state country latitude longitude } }";

  private static final String P2P = "/p2p";

  private final DefraClient client;

  NodeApi(String url) {
    client = new DefraClient(ClientSettings.anonymous(url));
  }

  /** Adds the collection unless it exists from an earlier run. */
  void addSchema(Path sdl) throws InterruptedException {
    try {
      client.collection("Airport");
    } catch (DefraException e) {
      if (e.code() != ErrorCode.COLLECTION_NOT_FOUND) {
        throw e;
      }
      client.addSchema(read(sdl));
    }
  }

  /** Returns the number of documents that are not deleted. */
  long count() throws InterruptedException {
    return client.graphql("{ _count(Airport: {}) }", Map.of()).path("_count").asLong();
  }

  /** Returns all documents by DocID. */
  Map<String, Airport> airports() throws InterruptedException {
    Map<String, Airport> airports = new HashMap<>();
    for (JsonNode document : client.graphql(AIRPORTS, Map.of()).path("Airport")) {
      Airport airport = ChangeEvent.airport(document);
      if (airport != null) {
        airports.put(document.path("_docID").asText(), airport);
      }
    }
    return airports;
  }

  /**
   * Returns all airports by DocID, with every field that has a value; numbers have no trailing
   * zeros.
   */
  Map<String, Map<String, String>> rows() throws InterruptedException {
    String fields = String.join(" ", fields());
    Map<String, Map<String, String>> rows = new HashMap<>();
    for (JsonNode document :
        client.graphql("{ Airport {" + fields + " } }", Map.of()).path("Airport")) {
      rows.put(document.path("_docID").asText(), values(document));
    }
    return rows;
  }

  /** Returns the names of the airports' fields. */
  List<String> fields() throws InterruptedException {
    return client.collection("Airport").path("schema").path("Fields").findValuesAsText("Name");
  }

  /** Returns the state of a member of the fleet, as this node knows it; empty if it is unknown. */
  String memberState(String name) throws InterruptedException {
    for (JsonNode member : client.call("GET", "/fleet/status", null).path("members")) {
      if (member.path("name").asText().equals(name)) {
        return member.path("state").asText();
      }
    }
    return "";
  }

  /** Returns whether the node receives the messages of its MQTT broker. */
  boolean isSubscribed() throws InterruptedException {
    JsonNode status = client.call("GET", "/mqtt", null);
    return status.path("connected").asBoolean() && status.path("problem").asText().isEmpty();
  }

  /** Returns whether a source could continue on this hub after it has read another one. */
  boolean hasMarksOf(NodeApi other) throws InterruptedException {
    String feedId = DefraClient.encode(other.client.changesInfo().path("feedId").asText());
    return !client.call("GET", "/changes/marks/" + feedId, null).path("marks").isEmpty();
  }

  static Map<String, String> values(JsonNode row) {
    Map<String, String> values = new TreeMap<>();
    row.properties()
        .forEach(field -> {
          JsonNode value = field.getValue();
          if (value.isNumber()) {
            values.put(field.getKey(), value.decimalValue().stripTrailingZeros().toPlainString());
          } else if (!value.isNull()) {
            values.put(field.getKey(), value.asText());
          }
        });
    return values;
  }

  void update(List<String> docIds, Map<String, Object> changes) throws InterruptedException {
    client.graphql(
        "mutation ($ids: [ID!], $changes: AirportMutationInputArg!)"
            + " { update_Airport(docID: $ids, input: $changes) { _docID } }",
        Map.of("ids", docIds, "changes", changes));
  }

  void delete(List<String> docIds) throws InterruptedException {
    client.graphql(
        "mutation ($ids: [ID!]) { delete_Airport(docID: $ids) { _docID } }", Map.of("ids", docIds));
  }

  void addField(String name, String kind) throws InterruptedException {
    client.patchSchema(
        "[{\"op\":\"add\",\"path\":\"/Airport/Fields/-\",\"value\":{\"Name\":\""
            + name
            + "\",\"Kind\":\""
            + kind
            + "\"}}]");
  }

  /** Configures this node to replicate its airports to another one. */
  void replicateTo(NodeApi other) throws InterruptedException {
    ObjectNode target = JsonNodeFactory.instance.objectNode();
    target.set("Info", other.client.call("GET", P2P + "/info", null));
    target.putArray("Collections").add("Airport");
    client.call("POST", P2P + "/replicators", target.toString().getBytes(UTF_8));
  }

  /** Returns the number of commits and documents that other nodes have not acknowledged yet. */
  long unacknowledged() throws InterruptedException {
    long count = 0;
    for (JsonNode peer : client.call("GET", P2P + "/status", null)) {
      count += peer.path("Lag").asLong() + peer.path("OwedDocuments").asLong();
    }
    return count;
  }

  private static String read(Path sdl) {
    try {
      return Files.readString(sdl);
    } catch (IOException e) {
      throw new QuickstartException("The file " + sdl + " cannot be read: " + e.getMessage(), e);
    }
  }
}
