package io.defradb.node.objects;

import io.defradb.embedded.ObjectCollectionsTest;
import java.nio.file.Path;

/** Runs the inherited tests on the client of a node. */
class RemoteObjectCollectionsTest extends ObjectCollectionsTest {
  @Override
  protected Backend open(Path root) {
    return RemoteBackend.start(root);
  }
}
