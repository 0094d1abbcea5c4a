package io.defradb.http.endpoint.index;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.SharedSchema;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.IndexRequest;
import io.defradb.v019.schema.CollectionJson;
import java.util.List;
import java.util.Optional;

/**
 * The HTTP endpoint {@code POST /api/v0/collections/{name}/indexes}, which creates a secondary
 * index on a collection.
 */
record CreateIndexEndpoint(CollectionEditor editor) implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("client.IndexDescription")
          .text("Name")
          .objects(
              "Fields",
              JsonShape.of("client.IndexedFieldDescription").text("Name").flag("Descending"))
          .flag("Unique");

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.POST,
            "/collections/{name}/indexes",
            "index_create",
            IndexEndpoints.TAG,
            "Create a secondary index")
        .pathParameter("name", "Collection name")
        .jsonBody(SHAPE)
        .answers(SharedSchema.INDEX.one());
  }

  @Override
  public Response handle(HttpCall call) {
    return call.transact(
        false,
        transaction -> {
          Optional<CollectionVersion> collection =
              editor.collection(transaction, call.pathParameter("name"));
          if (collection.isEmpty()) {
            return Response.notFound();
          }
          IndexDescription index =
              editor.createIndex(transaction, collection.get(), request(call.bodyJson(SHAPE)));
          var json = new JsonWriter();
          CollectionJson.write(json, index);
          return Response.json(json);
        });
  }

  private static IndexRequest request(JsonMembers body) {
    List<IndexDescription.IndexedField> fields =
        body.list(
            "Fields",
            field ->
                new IndexDescription.IndexedField(field.text("Name"), field.flag("Descending")));
    return new IndexRequest(body.text("Name"), fields, body.flag("Unique"));
  }
}
