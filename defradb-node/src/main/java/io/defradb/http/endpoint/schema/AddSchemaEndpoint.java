package io.defradb.http.endpoint.schema;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.ddl.SchemaFile;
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
import java.util.Map;

/**
 * The HTTP endpoint {@code POST /api/v0/schema}, which creates collections from type definitions in
 * GraphQL SDL.
 */
record AddSchemaEndpoint(CollectionEditor editor) implements Endpoint {

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.POST,
            "/schema",
            "add_schema",
            SchemaEndpoints.TAG,
            "Add a new schema definition")
        .queryFlag(
            "extend",
            "Give existing types what they lack. NotApplied lists their other differences")
        .textBody()
        .answers(SharedSchema.COLLECTION.list());
  }

  @Override
  public Response handle(HttpCall call) {
    String sdl = call.bodyText();
    return call.transact(
        false,
        transaction -> {
          boolean extend = call.queryFlag("extend");
          List<CollectionVersion> changed =
              extend ? editor.addOrExtend(transaction, sdl) : editor.add(transaction, sdl);
          Map<String, List<String>> left =
              extend ? new SchemaFile(transaction, sdl).remaining() : Map.of();
          var json = new JsonWriter().beginArray();
          changed.forEach(
              it -> CollectionJson.write(json, it, left.getOrDefault(it.name(), List.of())));
          return Response.json(json.endArray());
        });
  }
}
