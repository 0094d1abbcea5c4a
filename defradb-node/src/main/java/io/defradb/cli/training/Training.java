package io.defradb.cli.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Produces the JVM archives (CDS or AOT cache) that speed up the start of {@code defradb}, by
 * recording a node and a client command under a sample workload. Java records which classes they
 * load and, since Java 25, which methods they run often. Each recording becomes an archive, which
 * later starts map into memory.
 *
 * @param command the package's program
 * @param work empty folder for nodes and recordings
 * @param requests number of requests that the node serves
 */
record Training(Path command, Path work, int requests) {
  private static final Pattern PEER_ID = Pattern.compile("\"ID\": \"([^\"]+)\"");
  private static final Pattern PEER_ADDRESS = Pattern.compile("\"(/ip4/[^\"]+)\"");

  /** The first version whose archives also have linked classes and method profiles. */
  private static final int PROFILES_SINCE = 25;

  /** Java's default number of calls after which a method is compiled. */
  private static final int USUAL_CALLS = 200;

  /** Java's default. It must stay below the threshold in {@code lib/jvm/java24.options}. */
  private static final int CALLS_IN_A_PROFILE = 5_000;

  /** A method gets a profile if it is called once in so many requests. */
  private static final int REQUESTS_PER_CALL_MAX = 16;

  private static final int LOOP_ROUNDS_PER_CALL = 100;

  /** Prefixes of classes that load and generate classes, which is rare once there is an archive. */
  private static final List<String> CLASS_LOADING =
      List.of(
          "java.lang.classfile.",
          "java.lang.invoke.MemberName",
          "java.lang.invoke.MethodHandles",
          "java.lang.invoke.MethodType",
          "java.lang.reflect.",
          "jdk.internal.classfile.",
          "jdk.internal.constant.",
          "jdk.internal.jimage.",
          "jdk.internal.util.Referenced",
          "sun.invoke.");

  /** Returns the archives, named as the launcher expects them. */
  List<Path> run() throws IOException, InterruptedException {
    try (RunningNode peer = RunningNode.start(command, work, "peer", "")) {
      var peerWorkload = new Workload(peer.url(), "peer");
      peerWorkload.addTypes();
      // A new node writes such files and only later starts read them: the recorded one does both.
      Files.createDirectories(work.resolve("node/keys"));
      for (String file : List.of("config.yaml", "keys/encryption-key")) {
        Files.copy(work.resolve("peer").resolve(file), work.resolve("node").resolve(file));
      }
      try (RunningNode node = RunningNode.start(command, work, "node", nodeRecording())) {
        var workload = new Workload(node.url(), "node");
        workload.addTypes();
        // Java loads all classes of an archive with profiles at every start, also without peers.
        if (!hasProfiles()) {
          client(node, "", "p2p", "replicator", "set", "-c", Workload.COLLECTION, address(peer));
          client(peer, "", "p2p", "replicator", "set", "-c", Workload.COLLECTION, address(node));
          peerWorkload.run(requests / 20);
        }
        workload.run(requests);
        workload.connectAndLeave();
        recordClient(node);
      }
    }
    return List.of(archive("node", "start"), archive("client", "client"));
  }

  /** Records a query with an identity file, which loads the parser of JSON and the signatures. */
  private void recordClient(RunningNode node) throws IOException, InterruptedException {
    String key = "01".repeat(32);
    Files.writeString(work.resolve("identity.json"), "{\"PrivateKey\": \"" + key + "\"}");
    String query = "{ Person(limit: 3) { _docID name } }";
    client(node, recording("client"), "query", "--identity", "identity.json", query);
  }

  /** Returns whether a folder has the archives for this version of Java. */
  static boolean hasArchives(Path folder) {
    return Files.exists(folder.resolve(file("node")))
        && Files.exists(folder.resolve(file("client")));
  }

  private static boolean hasProfiles() {
    return Runtime.version().feature() >= PROFILES_SINCE;
  }

  private static String file(String name) {
    // The launcher reads the version from a file of the JDK, in which 26-ea is 26.
    String version = System.getProperty("java.version", "").replaceFirst("[^0-9.].*", "");
    return name + "-" + version + (hasProfiles() ? ".aot" : ".jsa");
  }

  private static String recording(String name) {
    return hasProfiles()
        ? "-XX:AOTMode=record -XX:AOTConfiguration=" + name + ".aotconf"
        : "-XX:ArchiveClassesAtExit=" + file(name);
  }

  /**
   * Returns the options that record a node. A later start compiles every method that was compiled
   * here, so only those of requests should be.
   */
  private String nodeRecording() {
    var options = new StringJoiner(" ").add(recording("node"));
    if (hasProfiles()) {
      int calls = Math.max(USUAL_CALLS, requests / REQUESTS_PER_CALL_MAX);
      options.add("-XX:Tier3InvocationThreshold=" + calls);
      options.add("-XX:Tier3MinInvocationThreshold=" + calls / 2);
      options.add("-XX:Tier3CompileThreshold=" + calls * LOOP_ROUNDS_PER_CALL);
      options.add("-XX:Tier4InvocationThreshold=" + CALLS_IN_A_PROFILE);
      CLASS_LOADING.forEach(name -> options.add("-XX:CompileCommand=exclude," + name + "*::*"));
    }
    return options.toString();
  }

  /** Returns the archive of a recording. Java runs nothing of the program to make it. */
  private Path archive(String name, String word) throws IOException, InterruptedException {
    if (hasProfiles()) {
      String options =
          "-XX:AOTMode=create -XX:AOTConfiguration=%s.aotconf -XX:AOTCache=%s"
              .formatted(name, file(name));
      RunningNode.run(command, work, options, List.of(word));
    }
    return work.resolve(file(name));
  }

  private String address(RunningNode node) throws IOException, InterruptedException {
    String info = client(node, "", "p2p", "info");
    Matcher id = PEER_ID.matcher(info);
    Matcher address = PEER_ADDRESS.matcher(info);
    if (!id.find() || !address.find()) {
      throw new IOException("the node has no address for peers: " + info);
    }
    return address.group(1) + "/p2p/" + id.group(1);
  }

  private String client(RunningNode node, String javaOptions, String... arguments)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(List.of("client", "--url", node.url().toString()));
    words.addAll(List.of(arguments));
    return RunningNode.run(command, work, javaOptions, words);
  }
}
