package io.defradb.libp2p.testing;

import java.io.BufferedReader;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads the output of a peer's process with a timeout. */
final class PeerOutput {
  private PeerOutput() {}

  /**
   * Returns the next line, or nothing if the process has exited. Each read has its own thread,
   * because concurrent tests would block each other in the common pool.
   */
  static Optional<String> readLine(BufferedReader output, long timeoutSeconds)
      throws InterruptedException, ExecutionException, TimeoutException {
    var line = new FutureTask<>(output::readLine);
    var reader = new Thread(line, "peer-output");
    reader.setDaemon(true);
    reader.start();
    return Optional.ofNullable(line.get(timeoutSeconds, TimeUnit.SECONDS));
  }
}
