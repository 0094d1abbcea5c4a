package io.defradb.node.objects;

import io.defradb.embedded.ObjectCollectionsTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Runs the inherited tests on the client of a node. */
@Tag("slow")
class RemoteObjectCollectionsTest extends ObjectCollectionsTest {
  @Override
  protected Backend open(Path root) {
    return RemoteBackend.start(root);
  }
}
