package io.defradb.node.objects;

import io.defradb.embedded.ObjectValuesTest;
import java.nio.file.Path;

/** Runs the inherited tests on the client of a node. */
class RemoteObjectValuesTest extends ObjectValuesTest {
  @Override
  protected Backend open(Path root) {
    return RemoteBackend.start(root);
  }
}
