package io.defradb.http.endpoint.schema;

import io.defradb.ddl.SchemaFile;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code POST /api/v0/schema/compare}, which lists the differences between the
 * node's types and an SDL text. It reads only the types, so it needs no permission.
 */
record CompareSchemaEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.open(
            Method.POST,
            "/schema/compare",
            "compare_schema",
            SchemaEndpoints.TAG,
            "Compare the types with those of an SDL text")
        .textBody()
        .answers(ApplySchemaEndpoint.Plan.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    return call.transact(
        true,
        transaction ->
            ApplySchemaEndpoint.response(new SchemaFile(transaction, call.bodyText()).plan()));
  }
}
