package io.defradb.http.endpoint.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.SharedSchema;
import io.defradb.json.JsonType.ListOf;
import io.defradb.json.JsonType.Simple;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.json.JsonBody;
import io.defradb.v019.schema.CollectionJson;
import io.defradb.v019.schema.DefinitionJson;
import java.util.ArrayList;
import java.util.List;

/**
 * The HTTP endpoint {@code POST /api/v0/schema/versions}, which imports collection versions from
 * another node's definitions and preserves their IDs, as {@code defradb migrate} requires.
 */
record AddVersionsEndpoint(CollectionEditor editor) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.POST,
            "/schema/versions",
            "add_schema_versions",
            SchemaEndpoints.TAG,
            "Add collection versions with the description from another node")
        .jsonBody(SharedSchema.COLLECTION_DEFINITION.list())
        .answers(SharedSchema.COLLECTION.list());
  }

  @Override
  public Response handle(HttpCall call) {
    JsonNode body = call.bodyJson();
    JsonBody.DECODER.check(body, new ListOf(Simple.OBJECT), null);
    List<CollectionVersion> described = new ArrayList<>(body.size());
    body.forEach(definition -> described.add(DefinitionJson.read(definition)));
    return call.transact(
        false,
        transaction -> {
          var json = new JsonWriter().beginArray();
          for (CollectionVersion version : editor.takeOver(transaction, described)) {
            CollectionJson.write(json, version);
          }
          return Response.json(json.endArray());
        });
  }
}
