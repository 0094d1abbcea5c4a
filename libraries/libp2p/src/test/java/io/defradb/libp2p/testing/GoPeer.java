package io.defradb.libp2p.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The versions of go-libp2p, whose peers ({@code go-peer}) it builds and starts. Without Go or its
 * modules the test is skipped with a message; a program that does not compile fails it.
 */
public enum GoPeer {
  /** Version 0.41, which DefraDB v0.19 uses. */
  REFERENCE,
  NEWEST;

  private static final List<String> COMMON_FILES = List.of("main.go", "autonat.go", "mdns.go");
  private static final List<String> VERSION_FILES = List.of("go.mod", "go.sum", "version.go");
  private static final long BUILD_SECONDS = 600;
  private static final String LOG = "build.log";

  /** The versions whose download has failed, which is not tried again. */
  private static final Set<GoPeer> UNAVAILABLE = ConcurrentHashMap.newKeySet();

  /** Starts a peer that listens on a free TCP port of this machine. */
  public PeerProcess start() throws IOException, InterruptedException {
    return start("/ip4/127.0.0.1/tcp/0");
  }

  /** Starts a peer that listens on an address. */
  public PeerProcess start(String address) throws IOException, InterruptedException {
    return PeerProcess.start(List.of(program().toString(), address));
  }

  /** Builds the program once for each build directory, and again when its source has changed. */
  public synchronized Path program() throws IOException, InterruptedException {
    String version = name().toLowerCase(Locale.ROOT);
    try (var build = BuildDirectory.open("go-peer-" + version)) {
      Path directory = build.path();
      Path program = directory.resolve("peer");
      build.update("go-peer", COMMON_FILES, program);
      build.update("go-peer/" + version, VERSION_FILES, program);
      if (!Files.exists(program)) {
        if (!UNAVAILABLE.contains(this) && go(directory, "mod", "download") != 0) {
          UNAVAILABLE.add(this);
        }
        assumeFalse(
            UNAVAILABLE.contains(this),
            "Go is not installed, or the modules of go-libp2p are not available");
        // Optimizations and debug symbols would only prolong the build.
        int code =
            go(
                directory,
                "build",
                "-gcflags=all=-N -l",
                "-ldflags=-s -w",
                "-o",
                program.toString(),
                ".");
        assertThat(code).as("go build, see %s", directory.resolve(LOG)).isZero();
      }
      return program;
    }
  }

  /** Runs Go and returns its exit code, or -1 if it is not installed or takes too long. */
  private static int go(Path directory, String... arguments) throws InterruptedException {
    List<String> command = new ArrayList<>(List.of("go"));
    command.addAll(List.of(arguments));
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve(LOG).toFile())
              .start();
      if (!process.waitFor(BUILD_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        return -1;
      }
      return process.exitValue();
    } catch (IOException noGo) {
      return -1;
    }
  }
}
