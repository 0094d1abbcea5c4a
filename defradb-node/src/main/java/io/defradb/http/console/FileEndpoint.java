package io.defradb.http.console;

import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /console/{file}}, which serves the scripts and style sheets of the
 * node's web console.
 */
record FileEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.root("/console/{file}", "console_file", "A file of the console");
  }

  @Override
  public boolean isStaticFile() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    return ConsoleFile.answer(call.pathParameter("file"));
  }
}
