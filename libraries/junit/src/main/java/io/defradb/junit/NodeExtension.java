package io.defradb.junit;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import java.io.IOException;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that starts and stops a DefraDB node inside the JVM of the tests. It stores its
 * documents in memory, listens on a free port of this machine, and has no peers.
 *
 * <p>Register it as a field with {@code @RegisterExtension}. With a static field, the tests of the
 * class and of its nested classes share one node and its documents. With an instance field, each
 * test has a new node.
 */
public final class NodeExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private final String types;
  private @Nullable MemoryNode node;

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

  /** Returns the address of the node's HTTP API, such as {@code http://127.0.0.1:34567}. */
  public URI url() {
    if (node == null) {
      throw new IllegalStateException(
          "The node runs only during tests: is the extension registered with @RegisterExtension?");
    }
    return node.url();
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

  private void start() throws IOException, InterruptedException {
    node = MemoryNode.start();
    if (!types.isBlank()) {
      client().addSchema(types);
    }
  }

  private void stop() throws IOException {
    if (node != null) {
      node.close();
      node = null;
    }
  }
}
