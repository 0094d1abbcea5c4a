package io.defradb.http.endpoint.schema;

import io.defradb.db.Database;
import io.defradb.ddl.CollectionEditor;
import io.defradb.ddl.SchemaImport;
import io.defradb.http.Endpoint;
import io.defradb.lens.Lenses;
import io.defradb.replication.Replication;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists the HTTP endpoints below {@code /api/v0/schema}, which add, patch and describe collection
 * schemas and activate their versions.
 */
public final class SchemaEndpoints {
  static final String TAG = "schema";
  static final String TEXT_SCHEMA = "{\"type\":\"string\"}";

  private SchemaEndpoints() {}

  public static List<Endpoint> all(
      CollectionEditor editor,
      Lenses lenses,
      Database database,
      @Nullable Replication replication) {
    return List.of(
        new AddSchemaEndpoint(editor),
        new ApplySchemaEndpoint(database),
        new CompareSchemaEndpoint(),
        new PrintSchemaEndpoint(),
        new PatchSchemaEndpoint(editor, lenses),
        new DescribeSchemaEndpoint(editor),
        new AddVersionsEndpoint(editor),
        new PullSchemaEndpoint(new SchemaImport(database), replication),
        new ActivateSchemaEndpoint(editor));
  }
}
