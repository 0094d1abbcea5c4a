package io.defradb.http.endpoint.index;

import io.defradb.ddl.CollectionEditor;
import io.defradb.ddl.CollectionFilter;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.schema.CollectionJson;
import java.util.Map;
import java.util.TreeMap;

/**
 * The HTTP endpoint {@code GET /api/v0/collections/indexes}, which lists the secondary indexes of
 * all collections, grouped by collection name. Collections without an index are omitted.
 */
record ListAllIndexesEndpoint(CollectionEditor editor) implements Endpoint {
  private static final CollectionFilter ACTIVE = new CollectionFilter(null, null, null, false);

  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/collections/indexes",
            "indexes_list_all",
            IndexEndpoints.TAG,
            "List all indexes for all collections")
        .answers(
            "{\"type\":\"object\",\"additionalProperties\":" + IndexEndpoints.LIST_SCHEMA + "}");
  }

  @Override
  public Response handle(HttpCall call) {
    return call.transact(
        true,
        transaction -> {
          Map<String, CollectionVersion> byName = new TreeMap<>();
          for (CollectionVersion version : editor.find(transaction, ACTIVE)) {
            if (!version.indexes().isEmpty()) {
              byName.put(version.name(), version);
            }
          }
          var json = new JsonWriter().beginObject();
          byName.forEach((name, version) -> {
            json.name(name).beginArray();
            version.indexes().forEach(index -> CollectionJson.write(json, index));
            json.endArray();
          });
          return Response.json(json.endObject());
        });
  }
}
