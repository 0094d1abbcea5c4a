package io.defradb.junit;

import io.defradb.api.PublicApi;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.node.DefraNode;
import io.defradb.node.DefraNodeBuilder;
import java.io.IOException;
import java.net.URI;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that starts and stops a DefraDB node inside the JVM of the tests. It stores its
 * documents in memory, listens on a free port of this machine, and has no peer port by default.
 *
 * <p>Register it as a field with {@code @RegisterExtension}. With a static field, the tests of the
 * class and of its nested classes share one node and its documents. With an instance field, each
 * test has a new node.
 */
@PublicApi
public final class NodeExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private final String types;
  private final DefraNodeBuilder builder = DefraNode.builder().development();
  private @Nullable DefraNode node;

  /** ID of the class whose tests share the node; {@code null} = each test has its own. */
  private @Nullable String sharingClass;

  private NodeExtension(String types) {
    this.types = types;
  }

  /** Creates an extension whose node has no collections. */
  public static NodeExtension create() {
    return new NodeExtension("");
  }

  /**
   * Creates an extension whose node has collections.
   *
   * @param types type definitions in GraphQL, such as {@code type Order { item: String }}
   */
  public static NodeExtension withTypes(String types) {
    return new NodeExtension(types);
  }

  /** Lets peers dial the node on a free loopback port, see {@link #peerAddress}. */
  public NodeExtension withPeerPort() {
    return configure(settings -> settings.listenForPeers("/ip4/127.0.0.1/tcp/0"));
  }

  /** Changes the settings with which the node will start. */
  public NodeExtension configure(Consumer<DefraNodeBuilder> settings) {
    settings.accept(builder);
    return this;
  }

  /** Returns the address of the node's HTTP API, such as {@code http://127.0.0.1:34567}. */
  public URI url() {
    return running().url();
  }

  /** Returns the multiaddr, with the peer ID, by which a database syncs with the node. */
  public String peerAddress() {
    return running().peerAddresses().stream()
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException("The node has no peer port: call withPeerPort()"));
  }

  private DefraNode running() {
    if (node == null) {
      throw new IllegalStateException(
          "The node runs only during tests: is the extension registered with @RegisterExtension?");
    }
    return node;
  }

  /** Returns a new client for the node. */
  public DefraClient client() {
    return new DefraClient(ClientSettings.anonymous(url().toString()));
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
    if (sharingClass == null) { // a nested class uses the node of the outer one
      sharingClass = context.getUniqueId();
      start();
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException, InterruptedException {
    if (sharingClass == null) {
      start();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    if (sharingClass == null) {
      stop();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    if (context.getUniqueId().equals(sharingClass)) {
      sharingClass = null;
      stop();
    }
  }

  private void start() throws InterruptedException {
    node = builder.start();
    if (!types.isBlank()) {
      client().addSchema(types);
    }
  }

  private void stop() {
    if (node != null) {
      node.close();
      node = null;
    }
  }
}
