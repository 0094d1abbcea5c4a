package io.defradb.cli.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;

/**
 * Produces the AOT caches that speed up the start of {@code defradb}, by recording a node and
 * client commands under a sample workload. Java records which classes they load, and which methods
 * they run often. Each recording becomes a cache, which later starts map into memory.
 *
 * @param command the package's program
 * @param work empty folder for nodes and recordings
 * @param requests number of requests that the node serves
 */
record Training(Path command, Path work, int requests) {
  /** Java's default number of calls after which a method is compiled. */
  private static final int USUAL_CALLS = 200;

  /** Java's default. It must stay below the threshold in {@code lib/jvm/node.options}. */
  private static final int CALLS_IN_A_PROFILE = 5_000;

  /** A method gets a profile if it is called once in so many requests. */
  private static final int REQUESTS_PER_CALL_MAX = 16;

  private static final int LOOP_ROUNDS_PER_CALL = 100;

  /**
   * Keeps machine code out of an archive. Java generates it for the processor of this machine, and
   * would run it unchecked on one that lacks its instructions.
   */
  private static final String NO_MACHINE_CODE =
      "-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching";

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
    ClientWorkload.writeIdentity(work);
    // The recorded node opens an existing store and keyring, and creates a key like a new node.
    try (RunningNode node = RunningNode.start(command, work, "")) {
      recordClient(node);
    }
    Files.delete(work.resolve("node/keys/peer-key"));
    // Java loads all classes of a cache at every start, so the recorded node has no peers.
    try (RunningNode node = RunningNode.start(command, work, nodeRecording())) {
      var workload = new Workload(node.url());
      workload.addTypes();
      workload.run(requests);
      workload.connectAndLeave();
      RunningNode.run(
          command,
          work,
          "",
          ClientWorkload.arguments(node.url().toString(), ClientWorkload.SIGNED_QUERY));
    }
    return List.of(archive("node", "start"), archive("client", "client"));
  }

  private void recordClient(RunningNode node) throws IOException, InterruptedException {
    // On the machine of a node, every command reads that node's settings.
    Path root = Files.createDirectories(work.resolve(".defradb"));
    Files.copy(work.resolve("node/config.yaml"), root.resolve("config.yaml"));
    // A command ends before the methods of profiles are compiled.
    String options =
        "%s -D%s=%s -XX:+UnlockDiagnosticVMOptions -XX:-AOTRecordTraining"
            .formatted(recording("client"), ClientWorkload.NODE, node.url());
    RunningNode.run(command, work, options, List.of("--prepare"));
  }

  /** Returns whether a folder has the archives for this version of Java. */
  static boolean hasArchives(Path folder) {
    return Files.exists(folder.resolve(file("node")))
        && Files.exists(folder.resolve(file("client")));
  }

  private static String file(String name) {
    // The launcher reads the version from a file of the JDK, in which 26-ea is 26.
    String version = System.getProperty("java.version", "").replaceFirst("[^0-9.].*", "");
    return name + "-" + version + ".aot";
  }

  private static String recording(String name) {
    return "-XX:AOTMode=record -XX:AOTConfiguration=" + name + ".aotconf";
  }

  /**
   * Returns the options that record a node. A later start compiles every method that was compiled
   * here, so only those of requests should be.
   */
  private String nodeRecording() {
    var options = new StringJoiner(" ").add(recording("node"));
    int calls = Math.max(USUAL_CALLS, requests / REQUESTS_PER_CALL_MAX);
    options.add("-XX:Tier3InvocationThreshold=" + calls);
    options.add("-XX:Tier3MinInvocationThreshold=" + calls / 2);
    options.add("-XX:Tier3CompileThreshold=" + calls * LOOP_ROUNDS_PER_CALL);
    options.add("-XX:Tier4InvocationThreshold=" + CALLS_IN_A_PROFILE);
    CLASS_LOADING.forEach(name -> options.add("-XX:CompileCommand=exclude," + name + "*::*"));
    return options.toString();
  }

  /** Returns the archive of a recording. Java runs nothing of the program to make it. */
  private Path archive(String name, String word) throws IOException, InterruptedException {
    String options =
        "-XX:AOTMode=create -XX:AOTConfiguration=%s.aotconf -XX:AOTCache=%s %s"
            .formatted(name, file(name), NO_MACHINE_CODE);
    RunningNode.run(command, work, options, List.of(word));
    return work.resolve(file(name));
  }
}
