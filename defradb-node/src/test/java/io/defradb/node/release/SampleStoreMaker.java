package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Creates the stored samples with the program of any version. Run it only by name. The program must
 * be built, and {@code sample.format} must be the format of its store:
 *
 * <pre>
 * mvn -pl defradb-node -am test -Dtest=SampleStoreMaker -Dsurefire.failIfNoSpecifiedTests=false \
 *     -Dsample.program=path/to/bin/defradb -Dsample.format=1
 * </pre>
 */
class SampleStoreMaker {
  private static final Pattern API = Pattern.compile("Providing HTTP API at http://(\\S+)");

  /** A peer that never responds, because its private key does not exist. */
  private static final String PEER =
      "{\"ID\":\"12D3KooWEGYUbYX8cKYeXZxH3gYjzXHkkWQYZ3yfGZrfuUWsrCvX\","
          + "\"Addrs\":[\"/ip4/127.0.0.1/tcp/25199\"]}";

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
    Path folder = Path.of("src/test/resources/stores");
    String name = System.getProperty("sample.format") + "-" + kind;
    try {
      var sample = new SampleStore(awaitApi(log));
      var requests = new ArrayList<>(SampleStore.READS);
      if (!name.startsWith("1-")) {
        new SampleRetention(sample).fill();
        requests.addAll(SampleRetention.READS);
        String since = "/changes?since=" + sample.newestSeq() + "&"; // earlier entries are gone
        requests.replaceAll(request -> request.replace("/changes?", since));
      }
      sample.fill(PEER);
      var recorded = new ArrayList<String>();
      for (String request : requests) {
        recorded.add(request);
        recorded.add(sample.read(request));
      }
      Files.write(folder.resolve(name + ".txt"), recorded);
    } finally {
      if (isKilled) {
        process.destroyForcibly();
      } else {
        process.destroy();
      }
      process.waitFor();
    }
    pack(folder.resolve(name + ".zip"));
  }

  private static String awaitApi(Path log) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> API.matcher(Files.readString(log)), Matcher::find)
        .group(1);
  }

  /** Packs keys and data without logs, with constant order and times. */
  private void pack(Path zip) throws IOException {
    try (var out = new ZipOutputStream(Files.newOutputStream(zip));
        Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        String name = root.relativize(file).toString();
        if (name.matches("(keys|data)/(?!LOG|LOCK).*")) {
          var entry = new ZipEntry(name);
          entry.setLastModifiedTime(FileTime.fromMillis(0));
          out.putNextEntry(entry);
          Files.copy(file, out);
        }
      }
    }
    assertThat(Files.size(zip)).isLessThan(300_000);
  }
}
