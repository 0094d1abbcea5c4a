package io.defradb.http.endpoint.schema;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.SharedSchema;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.schema.CollectionJson;

/**
 * The HTTP endpoint {@code POST /api/v0/schema}, which creates collections from type definitions in
 * GraphQL SDL.
 */
final class AddSchemaEndpoint implements Endpoint {
  private final CollectionEditor editor;

  AddSchemaEndpoint(CollectionEditor editor) {
    this.editor = editor;
  }

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.POST,
            "/schema",
            "add_schema",
            SchemaEndpoints.TAG,
            "Add a new schema definition")
        .query(
            "extend",
            "Give existing types the fields and indexes that they lack",
            "{\"type\":\"boolean\"}")
        .textBody(SchemaEndpoints.TEXT_SCHEMA)
        .answers(SharedSchema.COLLECTION.list());
  }

  @Override
  public Response handle(HttpCall call) {
    String sdl = call.bodyText();
    return call.transact(
        false,
        transaction -> {
          var json = new JsonWriter().beginArray();
          for (CollectionVersion version :
              call.queryFlag("extend")
                  ? editor.addOrExtend(transaction, sdl)
                  : editor.add(transaction, sdl)) {
            CollectionJson.write(json, version);
          }
          return Response.json(json.endArray());
        });
  }
}
