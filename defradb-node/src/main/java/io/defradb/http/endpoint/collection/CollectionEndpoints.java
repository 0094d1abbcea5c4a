package io.defradb.http.endpoint.collection;

import io.defradb.ddl.CollectionEditor;
import io.defradb.http.Endpoint;
import io.defradb.replication.Replication;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists the HTTP endpoints at {@code /api/v0/collections}, which describe, patch and delete
 * collection definitions.
 */
public final class CollectionEndpoints {
  static final String TAG = "collection";
  static final String TEXT_SCHEMA = "{\"type\":\"string\"}";

  private CollectionEndpoints() {}

  /**
   * Creates the endpoints.
   *
   * @param replication {@code null} without peers
   */
  public static List<Endpoint> all(CollectionEditor editor, @Nullable Replication replication) {
    return List.of(
        new DescribeCollectionsEndpoint(editor),
        new PatchCollectionsEndpoint(editor),
        new DeleteCollectionsEndpoint(editor, replication));
  }
}
