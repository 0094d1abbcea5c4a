package io.defradb.http.endpoint.index;

import io.defradb.ddl.CollectionEditor;
import io.defradb.http.Endpoint;
import io.defradb.http.SharedSchema;
import java.util.List;

/** Lists the HTTP endpoints that create, list and drop secondary indexes. */
public final class IndexEndpoints {
  static final String TAG = "index";
  static final String LIST_SCHEMA = SharedSchema.INDEX.list();

  private IndexEndpoints() {}

  public static List<Endpoint> all(CollectionEditor editor) {
    return List.of(
        new ListAllIndexesEndpoint(editor),
        new ListIndexesEndpoint(editor),
        new CreateIndexEndpoint(editor),
        new DropIndexEndpoint(editor));
  }
}
