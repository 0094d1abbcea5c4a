package io.defradb.node;

import org.jspecify.annotations.Nullable;

/** Starts nodes as {@link DefraNodeBuilder} does, for tests in other packages. */
public final class ApplicationNodes {
  private ApplicationNodes() {}

  public static DefraNode start(NodeConfig config, @Nullable String joinToken) {
    return DefraNode.startInApplication(config, joinToken);
  }
}
