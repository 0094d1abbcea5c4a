package io.defradb.http.endpoint.view;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.ddl.CollectionFilter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.view.MaterializedViews;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.query.RequestRunner;

/**
 * The HTTP endpoint {@code POST /api/v0/view/refresh}, which recomputes materialized views by
 * running their queries again. A view that reads another one is computed after it.
 */
record RefreshViewsEndpoint(CollectionEditor editor, RequestRunner runner) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.POST,
            "/view/refresh",
            "view_refresh",
            ViewEndpoints.TAG,
            "Refresh materialized views")
        .query("name", "Collection name")
        .query("version_id", "Collection version ID")
        .query("collection_id", "Collection ID")
        .queryFlag("get_inactive", "Include inactive versions");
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
        false,
        transaction -> {
          if (filter.name() != null) {
            transaction.catalog().requireByName(filter.name());
          }
          var versions = editor.find(transaction, filter);
          if (versions.isEmpty() && filter.collectionId() != null) {
            throw new DefraException(
                ErrorCode.COLLECTION_NOT_FOUND,
                "collection not found",
                "CollectionID",
                filter.collectionId());
          }
          new MaterializedViews(runner).refresh(versions, transaction);
          return Response.empty();
        });
  }
}
