package io.defradb.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reserves blocks of ports among the processes of a machine. The process that listens on the first
 * port of a block owns its other ports, so the kernel releases the blocks of a killed process.
 */
final class PortBlocks implements AutoCloseable {
  static final int SIZE = 32;

  /** The default ports of the node, the quickstart and the CI scripts are below this range. */
  private static final Range USABLE = new Range(20_000, 65_535);

  /** Covers the defaults of Linux, macOS and Windows. */
  private static final Range USUALLY_EPHEMERAL = new Range(32_768, 65_535);

  /** A range of ports, including both ends. */
  record Range(int first, int last) {
    boolean overlapsBlock(int block) {
      return block <= last && block + SIZE > first;
    }
  }

  private final Iterator<Integer> candidates;
  private final List<ServerSocket> reservations = new ArrayList<>();
  private int next;
  private int end;

  /** Creates an owner that tries blocks, given by their first ports, in this order. */
  PortBlocks(List<Integer> candidates) {
    this.candidates = candidates.iterator();
  }

  /** Returns the ports that the kernel assigns to clients and to servers that listen on port 0. */
  static Range ephemeralPorts() {
    try {
      String line = Files.readAllLines(Path.of("/proc/sys/net/ipv4/ip_local_port_range")).get(0);
      String[] ends = line.strip().split("\\s+");
      return new Range(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]));
    } catch (IOException notLinux) {
      return USUALLY_EPHEMERAL;
    }
  }

  /**
   * Returns the first ports of all blocks. Blocks with ephemeral ports come last, because any
   * connection can take such a port before its server starts.
   *
   * @param rotation any number; it selects the block that comes first
   */
  static List<Integer> candidates(Range ephemeral, long rotation) {
    List<Integer> blocks = new ArrayList<>();
    for (int block = USABLE.first; block + SIZE - 1 <= USABLE.last; block += SIZE) {
      blocks.add(block);
    }
    blocks.sort(Comparator.comparing(ephemeral::overlapsBlock));
    int safe = (int) blocks.stream().filter(block -> !ephemeral.overlapsBlock(block)).count();
    Collections.rotate(blocks.subList(0, safe), (int) rotation);
    return blocks;
  }

  /** Returns the first of {@code count} consecutive ports that are free for TCP and UDP. */
  synchronized int take(int count) {
    if (count < 1 || count >= SIZE) {
      throw new IllegalArgumentException("cannot reserve " + count + " consecutive ports");
    }
    while (true) {
      if (next + count > end) {
        reserveBlock();
      }
      int first = next;
      next += count;
      if (IntStream.range(first, next).allMatch(PortBlocks::isFree)) {
        return first;
      }
    }
  }

  private void reserveBlock() {
    while (candidates.hasNext()) {
      int block = candidates.next();
      try {
        reservations.add(new ServerSocket(block, 1, InetAddress.getLoopbackAddress()));
      } catch (IOException ownedByAnother) {
        continue;
      }
      next = block + 1;
      end = block + SIZE;
      return;
    }
    throw new IllegalStateException("no block of ports is free");
  }

  /** Detects programs that do not reserve their ports. */
  private static boolean isFree(int port) {
    try (var tcp = new ServerSocket(port);
        var udp = new DatagramSocket(port)) {
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  @Override
  public synchronized void close() throws IOException {
    for (ServerSocket reservation : reservations) {
      reservation.close();
    }
  }
}
