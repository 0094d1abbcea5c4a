package io.defradb.http.endpoint.schema;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code POST /api/v0/schema/default}, which makes the schema version named in
 * the request body the active version of its collection.
 */
record ActivateSchemaEndpoint(CollectionEditor editor) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.POST,
            "/schema/default",
            "set_default_schema_version",
            SchemaEndpoints.TAG,
            "Set the default schema version for a collection")
        .textBody();
  }

  @Override
  public Response handle(HttpCall call) {
    String versionId = call.bodyText();
    return call.transact(
        false,
        transaction -> {
          editor.activate(transaction, versionId);
          return Response.empty();
        });
  }
}
