package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A server program on a port of loopback, which can be killed and started again. */
final class Daemon implements AutoCloseable {
  private final ProcessBuilder command;
  private final int port;
  private Process process;

  /** Starts the program, or skips the test if it is not installed. */
  Daemon(Path log, int port, String... words) throws IOException {
    assumeThat(Path.of(words[0])).as("run .ci/install").isExecutable();
    this.command =
        new ProcessBuilder(words)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    this.port = port;
    start();
  }

  void start() throws IOException {
    process = command.start();
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> {
          assertThat(process.isAlive())
              .as(Files.readString(command.redirectOutput().file().toPath()))
              .isTrue();
          new Socket(InetAddress.getLoopbackAddress(), port).close();
          return true;
        });
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
