package io.defradb.http.console;

import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /}, which serves the HTML page of the node's web console to
 * browsers. Clients that do not accept HTML get 404.
 */
record PageEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.root("/", "console", "The console in the browser");
  }

  @Override
  public boolean isStaticFile() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    String accepted = call.header("Accept");
    return accepted != null && accepted.contains("text/html")
        ? ConsoleFile.answer("index.html")
        : Response.unknownPath();
  }
}
