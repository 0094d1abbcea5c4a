package io.defradb.http.console;

import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /console/{folder}/{file}}, which serves the files in the folders of
 * the node's web console.
 */
record FolderEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.root(
        "/console/{folder}/{file}", "console_folder_file", "A file in a folder of the console");
  }

  @Override
  public boolean isStaticFile() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    return ConsoleFile.answer(call.pathParameter("folder") + "/" + call.pathParameter("file"));
  }
}
