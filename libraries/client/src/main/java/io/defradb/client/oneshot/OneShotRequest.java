package io.defradb.client.oneshot;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request that the command line's socket-based client sends to a node: method, URL, headers
 * and body.
 *
 * @param path relative to the node's own path, with the query
 * @param body {@code null} = none
 */
record OneShotRequest(
    String method, NodeUrl node, String path, Map<String, String> headers, byte @Nullable [] body) {
  /** Returns the URL for error messages. */
  String url() {
    return node + path;
  }
}
