package io.defradb.cli.client;

import io.defradb.cli.command.Call;
import io.defradb.identity.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lets commands of other packages read a streamed response of the node. */
public final class NodeDownload {
  private NodeDownload() {}

  /**
   * Posts JSON, and returns the body of a successful response. Close it.
   *
   * @param caller replaces the identity of the command; {@code null} = no replacement
   */
  public static InputStream open(Call call, @Nullable Identity caller, String path, byte[] json)
      throws IOException {
    NodeCall node = caller == null ? NodeCall.of(call) : NodeCall.as(call, caller);
    return node.openResult("POST", path, Map.of(), json).body();
  }
}
