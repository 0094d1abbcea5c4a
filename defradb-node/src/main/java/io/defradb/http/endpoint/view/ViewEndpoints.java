package io.defradb.http.endpoint.view;

import io.defradb.ddl.CollectionEditor;
import io.defradb.graphql.view.StoredViewQueries;
import io.defradb.http.Endpoint;
import io.defradb.query.RequestRunner;
import java.util.List;

/**
 * Lists the HTTP endpoints below {@code /api/v0/view}, which add database views and refresh
 * materialized ones.
 */
public final class ViewEndpoints {
  static final String TAG = "view";

  private ViewEndpoints() {}

  public static List<Endpoint> all(
      CollectionEditor editor, StoredViewQueries queries, RequestRunner runner) {
    return List.of(new AddViewEndpoint(editor, queries), new RefreshViewsEndpoint(editor, runner));
  }
}
