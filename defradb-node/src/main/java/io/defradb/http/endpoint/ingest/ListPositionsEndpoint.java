package io.defradb.http.endpoint.ingest;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.ingest.Ingest;
import io.defradb.db.ingest.StoredPosition;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /api/v0/ingest/positions}, which lists the offset that the node has
 * stored for each ingested Kafka partition, for one sink connector or all.
 */
final class ListPositionsEndpoint implements Endpoint {
  private static final String ANSWER_SCHEMA =
      """
      {"type":"object","properties":{"feedId":{"type":"string"},"positions":{"type":"array",
      "items":{"type":"object","properties":{"sink":{"type":"string"},
      "clusterId":{"type":"string"},"topic":{"type":"string"},"topicId":{"type":"string"},
      "partition":{"type":"integer"},"offset":{"type":"integer"},"digest":{"type":"string"},
      "takeover":{"type":"integer"},"time":{"type":"string"}}}}}}\
      """;

  private final Ingest ingest;

  ListPositionsEndpoint(Ingest ingest) {
    this.ingest = ingest;
  }

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_INGEST,
            Method.GET,
            "/ingest/positions",
            "ingest_positions",
            "ingest",
            "List the stored positions of partitions of external sources")
        .query("sink", "return only the positions of this sink", "{\"type\":\"string\"}")
        .answers(ANSWER_SCHEMA)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var json = new JsonWriter().beginObject();
    json.name("feedId").string(ingest.feedId()).name("positions").beginArray();
    for (StoredPosition position : ingest.positions(call.query("sink"))) {
      PositionJson.write(json.beginObject(), position.partition());
      json.name("offset").number(position.offset());
      json.name("digest").string(position.digest());
      ingest.takeover(position.partition()).ifPresent(from -> json.name("takeover").number(from));
      json.name("time").string(position.time().toString()).endObject();
    }
    return Response.json(json.endArray().endObject());
  }
}
