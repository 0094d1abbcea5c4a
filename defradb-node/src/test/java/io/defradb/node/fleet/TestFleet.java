package io.defradb.node.fleet;

import io.defradb.acp.Principal;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Invitation;
import io.defradb.node.ApplicationNodes;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A fleet of real nodes on loopback, each with a directory. Closing it stops all nodes. */
final class TestFleet implements AutoCloseable {
  private final Path directory;
  private final List<DefraNode> nodes = new ArrayList<>();
  private final DefraNode hub;

  /** Starts the first hub, and applies the text of a {@code fleet.yaml}. */
  TestFleet(Path directory, String yaml) {
    this.directory = directory;
    this.hub = start("hub", null);
    try {
      hub.fleet().apply(yaml, 0, Principal.ANONYMOUS, Confirmation.REQUIRED_IF_KNOWN);
    } catch (RuntimeException failure) {
      hub.close();
      throw failure;
    }
  }

  DefraNode hub() {
    return hub;
  }

  /** Returns a token for one member. */
  String invite(String name, String role, Map<String, String> labels) {
    return hub.fleet()
        .invite(
            new Invitation.Request(name, role, labels, 1, Duration.ofHours(1), ""),
            Confirmation.REQUIRED_IF_KNOWN)
        .token();
  }

  /** Starts a member, which has applied the description when this returns. */
  DefraNode join(String name, String role, Map<String, String> labels) {
    return start(name, invite(name, role, labels));
  }

  /** Starts or restarts the node with a name. {@code token} is {@code null} to join no fleet. */
  DefraNode start(String name, @Nullable String token) {
    NodeConfig config =
        TestNodes.protecting(TestNodes.networked(directory.resolve(name), List.of()));
    DefraNode node = ApplicationNodes.start(config, token);
    nodes.add(node);
    return node;
  }

  /** Restarts a member without a network. */
  DefraNode startOffline(String name) {
    DefraNode node = ApplicationNodes.start(TestNodes.onDisk(directory.resolve(name)), null);
    nodes.add(node);
    return node;
  }

  @Override
  public void close() {
    nodes.forEach(DefraNode::close);
  }
}
