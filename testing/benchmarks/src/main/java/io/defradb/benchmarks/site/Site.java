package io.defradb.benchmarks.site;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A machine with a disk that can lose power, a link to its sensors, and an uplink to a data center.
 * It is a network namespace with a loop device, so it needs root.
 */
final class Site implements AutoCloseable {

  // RFC 2544 reserves these addresses for benchmarks.
  static final String SENSORS = "198.19.1.1";
  static final String GATEWAY = "198.19.1.2";
  static final String CENTER = "198.19.2.1";
  static final int MQTT_PORT = 1883;

  private final String name = "site" + ProcessHandle.current().pid();
  private final Path folder;
  private final Map<String, Process> inside = new LinkedHashMap<>();
  private final List<Process> outside = new ArrayList<>();

  Site(Path folder) {
    this.folder = folder;
  }

  void create() throws IOException {
    Files.createDirectories(disk());
    shell(
        """
        truncate -s 4G image; mkfs.ext4 -qF -E lazy_itable_init=0,lazy_journal_init=0 image
        mount -o loop image disk
        ip netns add $0; ip -n $0 link set lo up
        for net in 1 2; do
          ip link add $0-$net type veth peer name net$net netns $0
          ip address add 198.19.$net.1/30 dev $0-$net; ip link set $0-$net up
          ip -n $0 address add 198.19.$net.2/30 dev net$net; ip -n $0 link set net$net up
        done
        """);
  }

  /** Returns the folder of configurations, logs and the data center's data. */
  Path folder() {
    return folder;
  }

  Path disk() {
    return folder.resolve("disk");
  }

  Path write(String file, String text) throws IOException {
    return Files.writeString(folder.resolve(file), text);
  }

  void startInside(String program, Map<String, String> environment, String... command)
      throws IOException {
    List<String> words = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + name));
    words.addAll(List.of(command));
    inside.put(program, start(program, environment, words));
  }

  void startOutside(String program, Map<String, String> environment, String... command)
      throws IOException {
    outside.add(start(program, environment, List.of(command)));
  }

  private Process start(String program, Map<String, String> environment, List<String> command)
      throws IOException {
    var builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(folder.resolve(program + ".log").toFile()));
    builder.environment().putAll(environment);
    return builder.start();
  }

  /** Lets the programs save what was set up, and syncs it, as at a site that has run for long. */
  void settle() throws IOException {
    shell("sleep 5; sync -f disk");
  }

  /** Kills all programs of the site. */
  void kill() {
    end(inside.values());
    inside.clear();
  }

  /** Kills all programs of the site, and discards what its disk has not synced. */
  void cutPower() throws IOException {
    for (Process process : inside.values()) {
      shell("kill -STOP " + process.pid());
    }
    shell("xfs_io -x -c shutdown disk");
    kill();
    shell("umount disk; mount -o loop image disk");
  }

  void setUplink(boolean isUp) throws IOException {
    shell("ip -n $0 link set net2 " + (isUp ? "up" : "down"));
  }

  /** Returns the bytes that have passed the uplink in both directions, with all headers. */
  long uplinkBytes() throws IOException {
    Path counters = Path.of("/sys/class/net", name + "-2", "statistics");
    return Long.parseLong(Files.readString(counters.resolve("rx_bytes")).strip())
        + Long.parseLong(Files.readString(counters.resolve("tx_bytes")).strip());
  }

  /** Returns the length of all files on the disk. */
  long diskBytes() throws IOException {
    return Long.parseLong(shell("du -sb disk 2> /dev/null | cut -f1").strip());
  }

  /** Returns the peak of resident memory of each program of the site, in megabytes. */
  Map<String, Long> residentMegabytes() throws IOException {
    Map<String, Long> sizes = new LinkedHashMap<>();
    for (Map.Entry<String, Process> program : inside.entrySet()) {
      String kibibytes =
          shell("awk '/VmHWM/ {print $2}' /proc/" + program.getValue().pid() + "/status");
      sizes.put(program.getKey(), Long.parseLong(kibibytes.strip()) * 1024 / 1_000_000);
    }
    return sizes;
  }

  private static void end(Collection<Process> processes) {
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
  }

  private String shell(String script) throws IOException {
    Process shell =
        new ProcessBuilder("sh", "-ec", "PATH=$PATH:/usr/sbin\n" + script, name)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (shell.onExit().join().exitValue() != 0) {
      throw new IOException(script + " has failed: " + output);
    }
    return output;
  }

  @Override
  public void close() throws IOException {
    kill();
    end(outside);
    shell(
        "set +e; umount disk; rm image; ip link delete $0-1; ip link delete $0-2; ip netns delete $0");
  }
}
