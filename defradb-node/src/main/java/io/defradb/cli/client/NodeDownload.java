package io.defradb.cli.client;

import io.defradb.cli.command.Call;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/** Lets commands of other packages read a streamed response of the node. */
public final class NodeDownload {
  private NodeDownload() {}

  /**
   * Sends a POST request, as the node itself if the command has no login, and returns the response.
   */
  public static InputStream open(Call call, String path, byte[] body) throws IOException {
    return NodeCall.asCallerOrNode(call).openResult("POST", path, Map.of(), body).body();
  }
}
