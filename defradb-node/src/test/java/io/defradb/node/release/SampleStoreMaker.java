package io.defradb.node.release;

import io.defradb.db.upgrade.FormatVersion;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Creates the sample stores of {@link FormatVersion#CURRENT}. Run it only by name:
 *
 * <pre>
 * mvn -pl defradb-node -am test -Dtest=SampleStoreMaker -Dsurefire.failIfNoSpecifiedTests=false
 * </pre>
 */
class SampleStoreMaker {
  @TempDir Path folder;

  /** One store is encrypted and was stopped; the other one is not, and its process was killed. */
  @ParameterizedTest
  @CsvSource({"sealed,false", "plain,true"})
  void make(String kind, boolean isPlain) throws Exception {
    Path root = folder.resolve("node");
    String name = FormatVersion.CURRENT.number() + "-" + kind;
    try (var node = new NodeProcess(root)) {
      node.start("--document-acp-type", "local", "--no-encryption=" + isPlain);
      var sample = new SampleStore(node.host());
      new RecordedReads(SampleFiles.STORES.resolve(name + ".txt")).record(sample, sample.fill());
      if (!isPlain) {
        node.stop();
      }
    }
    SampleFiles.packNode(root, SampleFiles.STORES.resolve(name + ".zip"));
  }
}
