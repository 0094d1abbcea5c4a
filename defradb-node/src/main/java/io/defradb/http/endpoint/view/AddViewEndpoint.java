package io.defradb.http.endpoint.view;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.JsonWriter;
import io.defradb.graphql.view.StoredViewQueries;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.lens.LensConfig;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.json.LensShapes;
import io.defradb.v019.schema.CollectionJson;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code POST /api/v0/view}, which creates database views from a GraphQL query,
 * the types of its rows and an optional WebAssembly transform.
 */
record AddViewEndpoint(CollectionEditor editor, StoredViewQueries queries) implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("http.addViewRequest")
          .text("Query")
          .text("SDL")
          .separate("Transform", LensShapes.LENS);

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE, Method.POST, "/view", "view", ViewEndpoints.TAG, "Add a view")
        .jsonBody(SHAPE)
        .answers("{\"type\":\"array\",\"items\":{\"type\":\"object\"}}");
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(SHAPE);
    String query = body.text("Query");
    String sdl = body.text("SDL");
    JsonNode transform = body.get("Transform");
    @Nullable String transformJson =
        transform.isMissingNode() || transform.isNull()
            ? null
            : LensConfig.parse(transform.toString()).toJson();
    return call.transact(
        false,
        transaction -> {
          var json = new JsonWriter().beginArray();
          for (CollectionVersion view :
              editor.addView(
                  transaction,
                  sdl,
                  catalog -> source(transaction, query, transformJson, catalog))) {
            CollectionJson.writeWithSchema(json, view);
          }
          return Response.json(json.endArray());
        });
  }

  /** Parses the query. Its errors are reported before those of the transform. */
  private CollectionVersion.Source.Query source(
      Transaction transaction, String query, @Nullable String transformJson, Catalog catalog) {
    CollectionVersion.Source.Query source = queries.source(query, transformJson, catalog);
    if (transformJson != null) {
      transaction.lenses().open(LensConfig.parse(transformJson), () -> null);
    }
    return source;
  }
}
