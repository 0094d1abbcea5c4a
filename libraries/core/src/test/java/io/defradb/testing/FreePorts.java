package io.defradb.testing;

/**
 * Provides ports for servers whose port must be known before they listen, and for addresses at
 * which nothing listens. No port is returned twice, by this JVM or by another one that runs at the
 * same time. Servers that can listen on port 0 do not need this class.
 */
public final class FreePorts {
  // The process ID keeps a JVM away from the ports of one that has just exited.
  private static final PortBlocks BLOCKS =
      new PortBlocks(
          PortBlocks.candidates(PortBlocks.ephemeralPorts(), ProcessHandle.current().pid()));

  private FreePorts() {}

  /** Returns a port that no process listens on. */
  public static int next() {
    return consecutive(1);
  }

  /** Returns the first of {@code count} consecutive ports that no process listens on. */
  public static int consecutive(int count) {
    return BLOCKS.take(count);
  }
}
