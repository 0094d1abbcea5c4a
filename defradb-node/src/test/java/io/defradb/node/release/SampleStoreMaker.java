package io.defradb.node.release;

import static org.awaitility.Awaitility.await;

import io.defradb.node.testing.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Creates the stored samples with the program of any version. Run it only by name. The program must
 * be built, and {@code sample.format} must be the format of its store, or the version of its
 * release:
 *
 * <pre>
 * mvn -pl defradb-node -am test -Dtest=SampleStoreMaker -Dsurefire.failIfNoSpecifiedTests=false \
 *     -Dsample.program=path/to/bin/defradb -Dsample.format=1
 * </pre>
 */
class SampleStoreMaker {
  private static final Pattern API = Pattern.compile("Providing HTTP API at http://(\\S+)");

  @TempDir Path root;

  /** One store is encrypted and was stopped; the other one is not, and its process was killed. */
  @ParameterizedTest
  @CsvSource({"sealed,false", "plain,true"})
  void make(String kind, boolean isKilled) throws Exception {
    var words =
        new ArrayList<String>(
            List.of(System.getProperty("sample.program"), "start", "--rootdir", root.toString()));
    words.addAll(List.of("--url", "127.0.0.1:0", "--p2paddr", "/ip4/127.0.0.1/tcp/0"));
    words.addAll(List.of("--document-acp-type", "local", "--no-log-color"));
    if (kind.equals("plain")) {
      words.add("--no-encryption");
    }
    Path log = root.resolve("log");
    var builder = new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("DEFRA_KEYRING_SECRET", TestNodes.SECRET);
    Process process = builder.start();
    String name = System.getProperty("sample.format") + "-" + kind;
    try {
      var sample = new SampleStore(awaitApi(log));
      List<String> requests = name.startsWith("1-") ? sample.fill() : sample.fillFormat2();
      new RecordedReads(SampleFiles.STORES.resolve(name + ".txt")).record(sample, requests);
    } finally {
      if (isKilled) {
        process.destroyForcibly();
      } else {
        process.destroy();
      }
      process.waitFor();
    }
    SampleFiles.packNode(root, SampleFiles.STORES.resolve(name + ".zip"));
  }

  private static String awaitApi(Path log) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> API.matcher(Files.readString(log)), Matcher::find)
        .group(1);
  }
}
