package io.defradb.http.endpoint.schema;

import io.defradb.ddl.CollectionEditor;
import io.defradb.ddl.SchemaFilter;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.SharedSchema;
import io.defradb.schema.Schema;
import io.defradb.v019.schema.SchemaJson;

/**
 * The HTTP endpoint {@code GET /api/v0/schema}, which lists all versions of the collections'
 * schemas, optionally filtered by name, root or version ID.
 */
record DescribeSchemaEndpoint(CollectionEditor editor) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/schema",
            "schema_describe",
            SchemaEndpoints.TAG,
            "Introspect schema(s) by name, schema root, or version id.")
        .query("name", "Schema name")
        .query("root", "Schema root")
        .query("version_id", "Schema version id")
        .answers(SharedSchema.SCHEMA.list());
  }

  @Override
  public Response handle(HttpCall call) {
    var filter = new SchemaFilter(call.query("version_id"), call.query("root"), call.query("name"));
    return call.transact(
        true,
        transaction -> {
          var json = new JsonWriter().beginArray();
          for (Schema schema : editor.findSchemas(transaction, filter)) {
            SchemaJson.write(json, schema);
          }
          return Response.json(json.endArray());
        });
  }
}
