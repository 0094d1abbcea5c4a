package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.Main;
import io.defradb.replication.service.PeerNetwork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The node of this build, or of a release that {@code .ci/build-releases} has built. */
enum NodeProgram {
  // The releases are in the order of their age.
  RELEASE_0_1_0("0.1.0", "2f4f5245"),
  RELEASE_0_2_0("0.2.0", "1eb69326"),
  RELEASE_0_3_0("0.3.0", "2fd514cf"),
  RELEASE_0_4_0("0.4.0", "b9d87b18"),
  CURRENT(PeerNetwork.VERSION, "");

  private static final String BRIEF_PROCESS = "-XX:TieredStopAtLevel=1";

  private final String version;
  private final String commit;

  NodeProgram(String version, String commit) {
    this.version = version;
    this.commit = commit;
  }

  /** Returns the given release and all later ones. */
  static List<NodeProgram> releasesFrom(NodeProgram oldest) {
    return List.of(values()).subList(oldest.ordinal(), CURRENT.ordinal());
  }

  /** Prepares a process that runs {@code defradb} with these arguments. */
  ProcessBuilder command(List<String> arguments) {
    var builder = new ProcessBuilder();
    var words = new ArrayList<String>();
    if (this == CURRENT) {
      words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      words.addAll(List.of(BRIEF_PROCESS, "-XX:+UseSerialGC", "-Xmx512m"));
      words.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    } else {
      Path home = releasesFolder().resolve(commit);
      Path launcher = home.resolve("bin/defradb");
      assertThat(launcher).as("release %s; build it with .ci/build-releases", this).isExecutable();
      words.add(launcher.toString());
      builder.environment().put("DEFRADB_JAVA_OPTS", BRIEF_PROCESS);
      builder.environment().put("DEFRADB_CACHE", home.resolve("cache").toString());
    }
    words.addAll(arguments);
    return builder.command(words);
  }

  private static Path releasesFolder() {
    String folder = System.getenv().getOrDefault("DEFRADB_RELEASES", "");
    return folder.isEmpty()
        ? Path.of(System.getenv("HOME"), ".cache", "defradb-releases")
        : Path.of(folder);
  }

  @Override
  public String toString() {
    return this == CURRENT ? "current" : version;
  }
}
