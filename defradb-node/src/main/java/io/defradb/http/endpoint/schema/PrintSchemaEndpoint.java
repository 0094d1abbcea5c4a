package io.defradb.http.endpoint.schema;

import io.defradb.graphql.sdl.SdlPrinter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/** The HTTP endpoint {@code GET /api/v0/schema/sdl}, which returns the active types as SDL. */
record PrintSchemaEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET, "/schema/sdl", "print_schema", SchemaEndpoints.TAG, "Get the types as SDL")
        .query("name", "Only this type")
        .answers(Operation.TEXT, SchemaEndpoints.TEXT_SCHEMA)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    String name = call.query("name");
    return call.transact(
        true,
        transaction -> {
          if (name != null) {
            transaction.catalog().requireByName(name);
          }
          return Response.text(
              200,
              new SdlPrinter(transaction.catalog().active())
                  .print(it -> name == null || it.equals(name)));
        });
  }
}
