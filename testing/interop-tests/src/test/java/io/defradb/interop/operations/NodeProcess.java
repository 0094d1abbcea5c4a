package io.defradb.interop.operations;

import static io.defradb.interop.operations.Patience.patiently;
import static java.util.Objects.requireNonNull;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.client.NodeTokens;
import io.defradb.crypto.KeyType;
import io.defradb.identity.Identity;
import io.defradb.interop.WorkerProcess;
import io.defradb.testing.FreePorts;
import io.defradb.testing.Programs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The packaged node as a process, with clients for the documents' owner and for the source. */
final class NodeProcess implements AutoCloseable {
  private final String address = "127.0.0.1:" + FreePorts.next();
  private final Identity sourceIdentity = newIdentity();
  private final DefraClient anonymous = DefraClient.connect(url());
  private final DefraClient owner = clientOf(newIdentity());
  private final DefraClient reader = clientOf(sourceIdentity);
  private final Path folder;
  private final Programs programs;
  private Process process;
  private int stores;

  /** Starts a node with an empty store, without waiting for it. */
  NodeProcess(Path folder) throws IOException {
    this.folder = folder;
    programs =
        new Programs(
            folder,
            Map.of(
                "PATH", requireNonNull(System.getenv("PATH")),
                "JAVA_HOME", System.getProperty("java.home"),
                "DEFRADB_JAVA_OPTS", "-XX:TieredStopAtLevel=1",
                "DEFRA_KEYRING_SECRET", "made-up-secret",
                "DEFRA_BACKUP_PASSPHRASE", "made-up-passphrase"));
    process = launch();
  }

  String url() {
    return "http://" + address;
  }

  DefraClient owner() {
    return owner;
  }

  /** Returns a client with the rights of the source. */
  DefraClient reader() {
    return reader;
  }

  Identity sourceIdentity() {
    return sourceIdentity;
  }

  String feedId() throws InterruptedException {
    return reader.changesInfo().path("feedId").asText();
  }

  void stop() {
    process.destroy();
    patiently().until(() -> !process.isAlive());
  }

  void kill() {
    process.destroyForcibly().onExit().join();
  }

  void start() throws IOException {
    process = launch();
    awaitHealth();
  }

  void awaitHealth() {
    patiently()
        .until(() -> {
          if (!process.isAlive()) {
            throw new IllegalStateException("The node has exited: " + programs.read("node.err"));
          }
          return anonymous.isHealthy();
        });
  }

  /** Lets all later commands use a new root directory. */
  void abandonStore() {
    stores++;
  }

  /** Runs a command of {@code defradb} in the node's folder, and returns its output. */
  String run(String arguments) throws IOException, InterruptedException {
    return programs.run("", command(arguments)).successfulOutput();
  }

  /** Saves the output of a command in the node's folder, and returns the name of the file. */
  String runToFile(String arguments, String file) throws IOException, InterruptedException {
    Files.writeString(folder.resolve(file), run(arguments));
    return file;
  }

  private Process launch() throws IOException {
    return programs.start("node", "", command("start --no-p2p --document-acp-type local"));
  }

  private List<String> command(String arguments) {
    List<String> command = new ArrayList<>();
    command.add(WorkerProcess.HOME.resolve("bin/defradb").toString());
    command.addAll(Programs.words(arguments + " --url " + address + " --rootdir store" + stores));
    return command;
  }

  private static Identity newIdentity() {
    return Identity.generate(KeyType.SECP256K1, new SecureRandom());
  }

  private DefraClient clientOf(Identity identity) {
    URI url = URI.create(url());
    Duration timeout = Duration.ofMinutes(2);
    NodeTokens tokens = NodeTokens.forNode(url, anonymous, identity, timeout, Clock.systemUTC());
    return new DefraClient(new ClientSettings(url, tokens, timeout, timeout));
  }

  @Override
  public void close() {
    programs.close();
  }
}
