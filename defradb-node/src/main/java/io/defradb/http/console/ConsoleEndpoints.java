package io.defradb.http.console;

import io.defradb.http.Endpoint;
import java.util.List;

/** Lists the HTTP endpoints that serve the node's web console, a user interface for browsers. */
public final class ConsoleEndpoints {
  private ConsoleEndpoints() {}

  public static List<Endpoint> all() {
    return List.of(new PageEndpoint(), new FileEndpoint(), new FolderEndpoint());
  }
}
