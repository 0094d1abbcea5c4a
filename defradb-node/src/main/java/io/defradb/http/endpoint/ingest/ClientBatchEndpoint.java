package io.defradb.http.endpoint.ingest;

import io.defradb.db.ingest.ClientIngest;
import io.defradb.db.ingest.ClientResult;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code POST /api/v0/ingest/client}, which applies the writes that a client has
 * made offline exactly once. It needs no permission, because callers reach only their own clients.
 */
public final class ClientBatchEndpoint implements Endpoint {
  private static final int BODY_BYTES_MAX = 16 * 1024 * 1024;

  private static final String BODY_SCHEMA =
      """
      {"type":"object","required":["client","batch"],"properties":{
      "client":{"type":"string"},"batch":{"type":"integer"},
      "operations":{"type":"array","maxItems":100,"items":{"type":"object",
      "required":["op","collection"],"properties":{"op":{"enum":["upsert","update","delete"]},
      "collection":{"type":"string"},"key":{"type":"object"},"docID":{"type":"string"},
      "document":{"type":"object"},"expected":{"type":"object"},
      "increments":{"type":"object"}}}}}}\
      """;

  private static final String ANSWER_SCHEMA =
      """
      {"type":"object","properties":{"user":{"type":"string"},
      "results":{"type":"array","items":{"type":"object","properties":{
      "docID":{"type":"string"},"conflicts":{"type":"array","items":{"type":"string"}},
      "code":{"type":"string"},"error":{"type":"string"}}}}}}\
      """;

  private final ClientIngest ingest;

  public ClientBatchEndpoint(ClientIngest ingest) {
    this.ingest = ingest;
  }

  @Override
  public Operation operation() {
    return Operation.open(
            Method.POST,
            "/ingest/client",
            "ingest_client",
            "ingest",
            "Apply the writes of an offline client exactly once")
        .jsonBody(BODY_SCHEMA)
        .answers(ANSWER_SCHEMA)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    if (call.hasTransaction()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "ingest uses its own transaction: omit x-defradb-tx");
    }
    byte[] body = call.body();
    if (body.length > BODY_BYTES_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "batch is too large", "Bytes", body.length, "Max", BODY_BYTES_MAX);
    }
    var json = new JsonWriter().beginObject().name("user").string(call.principal().did());
    json.name("results").beginArray();
    for (ClientResult result : ingest.apply(ClientBatchParser.parse(body), call.principal())) {
      write(result, json.beginObject());
      json.endObject();
    }
    return Response.json(json.endArray().endObject());
  }

  private static void write(ClientResult result, JsonWriter json) {
    if (result instanceof ClientResult.Applied applied) {
      json.name("docID").string(applied.docId()).name("conflicts").beginArray();
      applied.conflicts().forEach(json::string);
      json.endArray();
    } else if (result instanceof ClientResult.Rejected rejected) {
      json.name("code").string(rejected.code()).name("error").string(rejected.message());
    }
  }
}
