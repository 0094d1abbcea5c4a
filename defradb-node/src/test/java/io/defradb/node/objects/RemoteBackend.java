package io.defradb.node.objects;

import io.defradb.client.DefraClient;
import io.defradb.embedded.ObjectStoreTests;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.util.Map;

/** A node in memory, and its client as a store of objects. */
record RemoteBackend(DefraNode node, DefraClient store) implements ObjectStoreTests.Backend {
  static RemoteBackend start(Path root) {
    DefraNode node = DefraNode.start(TestNodes.inMemory(root));
    return new RemoteBackend(
        node, DefraClient.connect("http://127.0.0.1:" + node.httpAddress().getPort()));
  }

  @Override
  public void addSchema(String sdl) throws InterruptedException {
    store.addSchema(sdl);
  }

  @Override
  public Object graphql(String request) throws InterruptedException {
    return store.query(request, Map.of());
  }

  @Override
  public void close() {
    node.close();
  }
}
