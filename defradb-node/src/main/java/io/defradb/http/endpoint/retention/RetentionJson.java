package io.defradb.http.endpoint.retention;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.db.retention.RetentionStatus;
import io.defradb.db.retention.StorageReport;
import io.defradb.db.retention.policy.PolicyJson;
import io.defradb.document.JsonWriter;
import io.defradb.v019.json.JsonBody;
import java.nio.charset.StandardCharsets;

/** Writes the status of a retention policy, and the storage report. */
final class RetentionJson {
  static final String STATUS =
      """
      {"type":"object","properties":{"collection":{"type":"string"},"policy":{"type":"object"},
      "sizeBytes":{"type":"integer"},"full":{"type":"boolean"},
      "evictedDocuments":{"type":"integer"},"cutCommits":{"type":"integer"},
      "droppedDocuments":{"type":"integer"},"ready":{"type":"object"},
      "waiting":{"type":"array","items":{"type":"object"}},"complete":{"type":"boolean"},
      "problems":{"type":"array","items":{"type":"string"}}}}\
      """;
  static final String STORAGE =
      """
      {"type":"object","properties":{"storeBytes":{"type":"integer"},
      "reclaimableBytes":{"type":"integer"},"collections":{"type":"array","items":{
      "type":"object","properties":{"collection":{"type":"string"},"documents":{"type":"integer"},
      "stateBytes":{"type":"integer"},"historyBytes":{"type":"integer"},
      "indexBytes":{"type":"integer"},"markerBytes":{"type":"integer"},
      "totalBytes":{"type":"integer"}}}}}}\
      """;

  private RetentionJson() {}

  static JsonWriter status(JsonWriter json, RetentionStatus status) {
    ObjectNode policy = PolicyJson.write(status.policy());
    if (!status.policy().filter().isEmpty()) {
      policy.set("filter", JsonBody.parse(status.policy().filter()));
    }
    byte[] encoded = policy.toString().getBytes(StandardCharsets.UTF_8);
    json.beginObject().name("collection").string(status.collection());
    json.name("policy").raw(encoded, 0, encoded.length);
    if (status.policy().maxBytes() > 0) {
      json.name("sizeBytes").number(status.sizeBytes());
    }
    json.name("full").bool(status.isFull());
    json.name("evictedDocuments").number(status.evictedDocuments());
    json.name("cutCommits").number(status.cutCommits());
    json.name("droppedDocuments").number(status.droppedDocuments());
    amount(json.name("ready").beginObject(), status.ready()).endObject();
    json.name("waiting").beginArray();
    status
        .waiting()
        .forEach((reason, amount) ->
            amount(json.beginObject().name("reason").string(reason), amount).endObject());
    json.endArray().name("complete").bool(status.isComplete()).name("problems").beginArray();
    status.problems().forEach(json::string);
    return json.endArray().endObject();
  }

  private static JsonWriter amount(JsonWriter json, RetentionStatus.Amount amount) {
    json.name("documents").number(amount.documents()).name("commits").number(amount.commits());
    return json.name("bytes").number(amount.bytes());
  }

  static JsonWriter storage(StorageReport report) {
    var json = new JsonWriter().beginObject().name("storeBytes").number(report.storeBytes());
    json.name("reclaimableBytes").number(report.reclaimableBytes());
    json.name("collections").beginArray();
    for (StorageReport.Usage usage : report.collections()) {
      json.beginObject().name("collection").string(usage.collection());
      json.name("documents").number(usage.documents());
      json.name("stateBytes").number(usage.stateBytes());
      json.name("historyBytes").number(usage.historyBytes());
      json.name("indexBytes").number(usage.indexBytes());
      json.name("markerBytes").number(usage.markerBytes());
      json.name("totalBytes").number(usage.totalBytes()).endObject();
    }
    return json.endArray().endObject();
  }
}
