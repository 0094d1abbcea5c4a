package io.defradb.node.objects;

import io.defradb.embedded.ObjectVersionsTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Runs the inherited tests on the client of a node. */
@Tag("slow")
class RemoteObjectVersionsTest extends ObjectVersionsTest {
  @Override
  protected Backend open(Path root) {
    return RemoteBackend.start(root);
  }
}
