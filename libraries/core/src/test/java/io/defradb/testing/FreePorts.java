package io.defradb.testing;

import java.io.IOException;
import java.net.ServerSocket;

/**
 * Provides ports for servers whose port must be known before they listen. They are below the
 * system's range for clients ({@code ip_local_port_range}), so that no connection uses one between
 * the check and the server's start. A JVM returns none twice. Servers that can listen on port 0 do
 * not need this class.
 */
public final class FreePorts {
  private static final int FIRST = 20_000;
  private static final int COUNT = 12_000;
  private static final int STRIDE = 97; // JVMs that run concurrently start at different ports

  private static int tried = (int) (ProcessHandle.current().pid() * STRIDE % COUNT);

  private FreePorts() {}

  /** Returns a port that no process listens on. */
  public static int next() {
    return consecutive(1);
  }

  /** Returns the first of {@code count} consecutive ports that no process listens on. */
  public static synchronized int consecutive(int count) {
    for (int tries = 0; tries < COUNT; tries++) {
      int first = FIRST + tried % COUNT;
      tried += count;
      if (areFree(first, count)) {
        return first;
      }
    }
    throw new IllegalStateException("no free port from " + FIRST + " on");
  }

  private static boolean areFree(int first, int count) {
    for (int port = first; port < first + count; port++) {
      try (var probe = new ServerSocket(port)) {
        probe.getLocalPort();
      } catch (IOException e) {
        return false;
      }
    }
    return true;
  }
}
