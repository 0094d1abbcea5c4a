package io.defradb.quickstart;

import io.defradb.quickstart.server.LocalNode;
import io.defradb.quickstart.server.QuickstartException;
import io.defradb.quickstart.server.ServerSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Types the commands of a fleet's operator at the first hub, and shows them. */
final class FleetOperator {
  private final ServerSettings settings;
  private final Sample sample;
  private final Terminal terminal;
  private final Path file;

  private record Exit(int code, String output, String errors) {}

  FleetOperator(ServerSettings settings, Sample sample, Terminal terminal) {
    this.sample = sample;
    this.settings = settings;
    this.terminal = terminal;
    this.file = settings.folder().resolve("fleet.yaml");
  }

  /** Creates the fleet of the sample, with its hubs on the loopback interface. */
  void create() throws InterruptedException {
    String yaml = read(settings.home().resolve("config").resolve(sample.fleetFile()));
    for (Map.Entry<String, String> text : sample.replaced().entrySet()) {
      yaml = yaml.replace(text.getKey(), text.getValue());
    }
    for (LocalNode hub : settings.hubNodes()) {
      yaml =
          yaml.replace("/dns4/" + hub.name() + "/tcp/9171", "/ip4/127.0.0.1/tcp/" + hub.p2pPort());
    }
    apply(yaml);
  }

  /** Adds a field to the airports in the file, and rolls it out. */
  void addField(String name, String kind) throws InterruptedException {
    apply(read(file).replaceFirst("(?m)^( +)generation: Int$", "$0\n$1" + name + ": " + kind));
  }

  /** Returns the token for a node. */
  String invite(LocalNode node) throws InterruptedException {
    String role = settings.hubNodes().contains(node) ? "hub" : "device";
    return run("invite", "--role", role, "--name", node.name()).strip();
  }

  void revoke(LocalNode node) throws InterruptedException {
    show(run("revoke", node.name()));
  }

  /** Shows the status, and asserts that both comparisons find no difference. */
  void conclude(Findings findings, Path lake) throws InterruptedException {
    show(run("status"));
    terminal.line("Comparisons: the devices with their hubs, and the hubs with the lake");
    findings.counted("exit code of fleet check", report(runFleet("check")), 0);
    findings.counted("exit code of defradb-compare", compare(lake), 0);
  }

  /** Compares the hubs with the lake, and returns the exit code. */
  private int compare(Path lake) throws InterruptedException {
    List<String> arguments =
        List.of(
            "--source",
            settings.connectUrl() + "/connectors/" + sample.source(),
            "--lake",
            lake.toAbsolutePath().toString());
    terminal.line("  $ defradb-compare %s", String.join(" ", arguments));
    return report(execute("defradb-compare", arguments));
  }

  private int report(Exit exit) {
    show(exit.code() == 0 ? exit.output() : exit.output() + exit.errors());
    return exit.code();
  }

  private void apply(String yaml) throws InterruptedException {
    try {
      Files.writeString(file, yaml);
    } catch (IOException e) {
      throw new QuickstartException(
          "The file " + file + " cannot be written: " + e.getMessage(), e);
    }
    show(run("apply", file.getFileName().toString()));
  }

  private void show(String output) {
    output.lines().forEach(line -> terminal.line("    %s", line));
  }

  private String run(String... arguments) throws InterruptedException {
    Exit exit = runFleet(arguments);
    if (exit.code() != 0) {
      throw new QuickstartException("The command failed: " + exit.errors().strip());
    }
    return exit.output();
  }

  private Exit runFleet(String... arguments) throws InterruptedException {
    terminal.line("  $ defradb fleet %s", String.join(" ", arguments));
    LocalNode hub = settings.hubNodes().getFirst();
    List<String> all = new ArrayList<>(List.of("fleet"));
    all.addAll(List.of(arguments));
    all.addAll(List.of("--url", hub.address(), "--rootdir", hub.name()));
    return execute("defradb", all);
  }

  private Exit execute(String program, List<String> arguments) throws InterruptedException {
    List<String> command = new ArrayList<>(arguments);
    command.addFirst(settings.home().resolve("bin").resolve(program).toString());
    Path errors = settings.folder().resolve("fleet-command.log");
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(settings.folder().toFile())
              .redirectError(errors.toFile())
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Exit(process.waitFor(), output, read(errors));
    } catch (IOException e) {
      throw new QuickstartException("The command cannot be run: " + e.getMessage(), e);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new QuickstartException("The file " + file + " cannot be read: " + e.getMessage(), e);
    }
  }
}
