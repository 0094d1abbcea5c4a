package io.defradb.http.endpoint.erasure;

import io.defradb.db.erasure.ErasureOrder;
import io.defradb.db.erasure.ErasurePreview;
import io.defradb.db.erasure.ErasureStatus;
import io.defradb.db.erasure.Erasures;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import java.util.List;
import java.util.Locale;

/** Writes previews, orders and their status. */
final class ErasureJson {
  static final String PREVIEW =
      """
      {"type":"object","properties":{"docIDs":{"type":"array","items":{"type":"string"}},
      "deleted":{"type":"integer"},"unknown":{"type":"array","items":{"type":"string"}},
      "warnings":{"type":"array","items":{"type":"string"}}}}\
      """;
  static final String STATUS =
      """
      {"type":"object","properties":{"order":{"type":"string"},"collection":{"type":"string"},
      "documents":{"type":"integer"},"time":{"type":"string"},"signer":{"type":"string"},
      "complete":{"type":"boolean"},"states":{"type":"object"},
      "nodes":{"type":"array","items":{"type":"object"}},
      "consumers":{"type":"array","items":{"type":"object"}},
      "topics":{"type":"array","items":{"type":"object"}},"tables":{"type":"string"}}}\
      """;
  static final String PEERS =
      """
      {"type":"object","properties":{"trusted":{"type":"array","items":{"type":"string"}},
      "known":{"type":"array","items":{"type":"string"}}}}\
      """;

  private ErasureJson() {}

  static JsonWriter preview(ErasurePreview preview) {
    var json = new JsonWriter().beginObject();
    docIds(json.name("docIDs"), preview.docIds());
    json.name("deleted").number(preview.deleted());
    docIds(json.name("unknown"), preview.unknown());
    return strings(json.name("warnings"), preview.warnings()).endObject();
  }

  static JsonWriter order(ErasureOrder order) {
    var json = new JsonWriter().beginObject().name("collectionID").string(order.collectionId());
    json.name("collection").string(order.collection());
    json.name("time").string(order.time().toString());
    return docIds(json.name("docIDs"), order.docIds()).endObject();
  }

  /** Writes a status; {@code isDetailed} adds each node and consumer. */
  static JsonWriter status(JsonWriter json, ErasureStatus status, boolean isDetailed) {
    ErasureOrder order = status.order();
    json.beginObject().name("order").string(order.id());
    json.name("collection").string(order.collection());
    json.name("documents").number(order.docIds().size());
    json.name("time").string(order.time().toString()).name("signer").string(status.signer());
    json.name("complete").bool(status.isComplete()).name("states").beginObject();
    for (ErasureStatus.State state : ErasureStatus.State.values()) {
      long count = status.nodes().stream().filter(node -> node.state() == state).count();
      if (count > 0) {
        json.name(word(state)).number(count);
      }
    }
    json.endObject();
    if (isDetailed) {
      json.name("nodes").beginArray();
      status.nodes().forEach(node -> node(json, node));
      json.endArray().name("consumers").beginArray();
      status
          .consumers()
          .forEach((name, hasRead) ->
              json.beginObject().name("name").string(name).name("read").bool(hasRead).endObject());
      json.endArray();
      topics(json, status.topics());
    }
    return json.endObject();
  }

  private static void topics(JsonWriter json, List<ErasureStatus.Topic> topics) {
    if (topics.isEmpty()) {
      return;
    }
    json.name("topics").beginArray();
    for (ErasureStatus.Topic topic : topics) {
      json.beginObject().name("peerID").string(topic.peerId());
      json.name("connector").string(topic.connector());
      json.name("topic").string(topic.name()).name("settled").bool(topic.isSettled());
      if (!topic.detail().isEmpty()) {
        json.name("detail").string(topic.detail());
      }
      json.endObject();
    }
    json.endArray()
        .name("tables")
        .string(
            "unknown: the node does not see whether the consumers of these topics have applied the erasure, or whether Kafka has removed the earlier records. Compaction misses them in a topic that has got more partitions");
  }

  private static void node(JsonWriter json, ErasureStatus.Node node) {
    json.beginObject().name("peerID").string(node.peerId());
    if (!node.name().isEmpty()) {
      json.name("name").string(node.name());
    }
    json.name("state").string(word(node.state()));
    if (node.time() != null) {
      json.name("time").string(node.time().toString());
    }
    if (!node.detail().isEmpty()) {
      json.name("detail").string(node.detail());
    }
    json.endObject();
  }

  private static String word(ErasureStatus.State state) {
    return state.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static JsonWriter peers(Erasures.Peers peers) {
    var json = new JsonWriter().beginObject();
    strings(json.name("trusted"), peers.trusted());
    return strings(json.name("known"), peers.known()).endObject();
  }

  private static JsonWriter docIds(JsonWriter json, List<DocId> docIds) {
    return strings(json, docIds.stream().map(DocId::text).toList());
  }

  private static JsonWriter strings(JsonWriter json, List<String> values) {
    json.beginArray();
    values.forEach(json::string);
    return json.endArray();
  }
}
