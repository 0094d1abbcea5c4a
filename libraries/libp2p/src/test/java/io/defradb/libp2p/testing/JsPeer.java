package io.defradb.libp2p.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * A js-libp2p peer in its own process, controlled by lines of JSON ({@code js-peer/peer.mjs}).
 * Without Node, npm or the packages the test is skipped with a message. Not thread-safe.
 */
public final class JsPeer implements AutoCloseable {
  private static final List<String> FILES =
      List.of("package.json", "package-lock.json", "peer.mjs");
  private static final long INSTALL_SECONDS = 180;
  private static final long ANSWER_SECONDS = 120;
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private static boolean isInstallable = true; // a failed installation is not tried again

  private final Process process;
  private final BufferedReader answers;
  private final BufferedWriter commands;
  private final PeerAddresses addresses;

  private JsPeer(Process process) throws IOException {
    this.process = process;
    this.answers = process.inputReader(StandardCharsets.UTF_8);
    this.commands = process.outputWriter(StandardCharsets.UTF_8);
    JsonNode start = answer();
    this.addresses = PeerAddresses.parse(start.get("addresses").get(0).asText());
  }

  public static JsPeer start() throws IOException, InterruptedException {
    return start("Ed25519");
  }

  /** Starts a peer. {@code keyType} is a name of js-libp2p, for example {@code RSA}. */
  public static JsPeer start(String keyType) throws IOException, InterruptedException {
    return start(List.of(), keyType, Map.of());
  }

  /** Starts a peer with the variables that {@code peer.mjs} explains. */
  public static JsPeer start(Map<String, String> environment)
      throws IOException, InterruptedException {
    return start(List.of(), "Ed25519", environment);
  }

  /** Starts a peer by a command that runs the given one, such as {@code ip netns}. */
  static JsPeer start(List<String> prefix, String keyType, Map<String, String> environment)
      throws IOException, InterruptedException {
    Path directory = installed();
    List<String> words = new ArrayList<>(prefix);
    words.addAll(List.of("node", "peer.mjs", keyType));
    var command =
        new ProcessBuilder(words)
            .directory(directory.toFile())
            .redirectError(
                ProcessBuilder.Redirect.appendTo(directory.resolve("errors.log").toFile()));
    command.environment().putAll(environment);
    return new JsPeer(command.start());
  }

  /** Installs the packages in the versions of the lock file, once for each build directory. */
  public static synchronized Path installed() throws IOException, InterruptedException {
    assumeTrue(isThere("node"), "Node.js is not installed");
    try (var build = BuildDirectory.open("js-peer")) {
      Path directory = build.path();
      Path installed = directory.resolve("node_modules/.package-lock.json"); // npm's last step
      build.update("js-peer", FILES, installed);
      if (!Files.exists(installed)) {
        assumeTrue(isThere("npm"), "npm is not installed");
        isInstallable =
            isInstallable
                && runs(
                    directory, "npm", "ci", "--ignore-scripts", "--no-audit", "--fetch-retries=1");
        assumeTrue(isInstallable, "the packages of js-libp2p cannot be installed");
      }
      return directory;
    }
  }

  /** Skips the test if js-libp2p has no QUIC library for this platform. */
  public static void assumeQuic() throws IOException, InterruptedException {
    try (Stream<Path> packages = Files.list(installed().resolve("node_modules/@chainsafe"))) {
      assumeTrue(
          packages.anyMatch(it -> it.getFileName().toString().startsWith("libp2p-quic-")),
          "js-libp2p has no QUIC library for this platform");
    }
  }

  private static boolean isThere(String program) throws InterruptedException {
    try {
      return runs(Path.of("").toAbsolutePath(), program, "--version");
    } catch (IOException missing) {
      return false;
    }
  }

  private static boolean runs(Path directory, String... command)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (!process.waitFor(INSTALL_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      return false;
    }
    return process.exitValue() == 0;
  }

  public PeerId id() {
    return addresses.id();
  }

  public PeerAddresses addresses() {
    return addresses;
  }

  /** Runs a command and returns its result. Throws if it fails in the peer. */
  public JsonNode call(String command, Map<String, ?> arguments) throws IOException {
    ObjectNode line = JSON.valueToTree(arguments);
    commands.write(line.put("do", command).toString());
    commands.newLine();
    commands.flush();
    JsonNode answer = answer();
    if (answer.has("error")) {
      throw new AssertionError(command + ": " + answer.get("error").asText());
    }
    return answer;
  }

  private JsonNode answer() throws IOException {
    String line;
    try {
      line = PeerOutput.readLine(answers, ANSWER_SECONDS).orElse("");
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError("the peer does not answer, see errors.log", e);
    }
    if (line.isEmpty()) {
      throw new AssertionError("the peer has ended, see errors.log");
    }
    return JSON.readTree(line);
  }

  @Override
  public void close() throws IOException {
    commands.close();
    process.destroyForcibly().onExit().join();
  }
}
