package io.defradb.http.endpoint.schema;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.ddl.SchemaFile;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.util.List;

/**
 * The HTTP endpoint {@code POST /api/v0/schema/apply}, which makes the node's types equal to an SDL
 * text, or only shows the steps.
 */
record ApplySchemaEndpoint(Database database) implements Endpoint {
  record Plan(List<String> steps, List<String> added, List<String> undeclared) {}

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.POST,
            "/schema/apply",
            "apply_schema",
            SchemaEndpoints.TAG,
            "Make the types equal to those of an SDL text")
        .queryFlag("dryRun", "Try the steps, and change nothing")
        .textBody()
        .answers(Plan.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    String sdl = call.bodyText();
    if (!call.queryFlag("dryRun")) {
      return call.transact(
          false, transaction -> response(new SchemaFile(transaction, sdl).apply()));
    }
    try (Transaction discarded = database.begin(false)) {
      return response(new SchemaFile(discarded, sdl).apply());
    }
  }

  static Response response(SchemaFile.Differences differences) {
    return Response.json(
        new Plan(differences.steps(), differences.added(), differences.undeclared()));
  }
}
