package io.defradb.http.endpoint.collection;

import io.defradb.ddl.CollectionEditor;
import io.defradb.ddl.CollectionFilter;
import io.defradb.ddl.SchemaOffer;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.SharedSchema;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.schema.CollectionJson;
import java.util.List;

/**
 * The HTTP endpoint {@code GET /api/v0/collections}, which lists collection definitions with their
 * schemas.
 */
record DescribeCollectionsEndpoint(CollectionEditor editor) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/collections",
            "collection_describe",
            CollectionEndpoints.TAG,
            "Introspect collection(s) by name, schema id, or version id.")
        .query("name", "Collection name")
        .query("collection_id", "Collection ID")
        .query("version_id", "Collection schema version id")
        .queryFlag(
            "get_inactive",
            "If true, inactive collections will be returned in addition to active ones")
        .queryFlag("compact", "List only the IDs of versions that change nothing, in RepeatedAs")
        .answers(SharedSchema.COLLECTION_DEFINITION.list());
  }

  @Override
  public Response handle(HttpCall call) {
    var filter =
        new CollectionFilter(
            call.query("name"),
            call.query("version_id"),
            call.query("collection_id"),
            call.queryFlag("get_inactive"));
    return call.transact(
        true,
        transaction -> {
          List<CollectionVersion> versions = editor.find(transaction, filter);
          var json = new JsonWriter();
          if (call.queryFlag("compact")) {
            new SchemaOffer(versions, List.of()).writeCompactDefinitions(json);
          } else {
            json.beginArray();
            versions.forEach(version -> CollectionJson.writeWithSchema(json, version));
            json.endArray();
          }
          return Response.json(json);
        });
  }
}
