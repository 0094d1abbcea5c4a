package io.defradb.libp2p.transport.memory;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.Transport;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * An in-process simulated network for testing libp2p hosts, which listen on {@code /memory/<name>}.
 * Every write arrives in order, after a random delay. Connections can be cut and hosts partitioned.
 * Used on the network's {@link #schedule} only.
 */
public final class MemoryNetwork {
  private final Schedule schedule = new Schedule();
  private final RandomGenerator random;
  private final Map<String, Consumer<Pipe>> listeners = new LinkedHashMap<>();
  private final List<MemoryPipe> pipes = new ArrayList<>();
  private final Set<Set<String>> partitions = new HashSet<>();
  private final Map<String, MemoryTransport> running = new HashMap<>();
  private final Map<String, Long> sentBytes = new HashMap<>();
  private Duration delayMin = Duration.ofMillis(1);
  private Duration delayMax = Duration.ofMillis(3);
  private int bytesPerSecond;

  public MemoryNetwork(RandomGenerator random) {
    this.random = random;
  }

  public Schedule schedule() {
    return schedule;
  }

  /** Returns {@code /memory/<name>}. */
  public static Multiaddr address(String name) {
    return new Multiaddr(List.of(new Multiaddr.Part(AddressProtocol.MEMORY, Bytes.utf8(name))));
  }

  /** Sets the bounds of the random delay of a write. */
  public void delay(Duration min, Duration max) {
    delayMin = min;
    delayMax = max;
  }

  /** Limits the rate of each connection in each direction, 0 = unlimited. */
  public void limitRate(int bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Returns the number of bytes that a host has sent on all its connections. */
  public long sentBytes(String name) {
    return sentBytes.getOrDefault(name, 0L);
  }

  /**
   * Returns a transport for the host called {@code name}. It replaces an earlier one of that name.
   */
  public Transport transport(String name) {
    var transport = new MemoryTransport(name);
    running.put(name, transport);
    return transport;
  }

  /** Cuts all connections between two hosts. Both sides are notified and may dial again. */
  public void cut(String one, String other) {
    for (MemoryPipe pipe : List.copyOf(pipes)) {
      if (pipe.isBetween(one, other)) {
        pipe.cut();
      }
    }
  }

  /**
   * Partitions two hosts until {@link #join}: data between them is lost and dials fail, but their
   * connections stay open.
   */
  public void part(String one, String other) {
    partitions.add(Set.of(one, other));
  }

  /** Ends a partition and cuts the connections that lost data. */
  public void join(String one, String other) {
    partitions.remove(Set.of(one, other));
    for (MemoryPipe pipe : List.copyOf(pipes)) {
      if (pipe.isBetween(one, other) && pipe.hasLost()) {
        pipe.cut();
      }
    }
  }

  /**
   * Simulates a crash of the host: its connections end, it accepts no more, and the old transport
   * cannot reach any host.
   */
  public void crash(String name) {
    running.remove(name);
    listeners.remove(name);
    for (MemoryPipe pipe : List.copyOf(pipes)) {
      if (pipe.isOf(name)) {
        pipe.cut();
      }
    }
  }

  boolean arePartitioned(String one, String other) {
    return partitions.contains(Set.of(one, other));
  }

  int bytesPerSecond() {
    return bytesPerSecond;
  }

  void countSent(String name, long bytes) {
    sentBytes.merge(name, bytes, Long::sum);
  }

  long delayNanos() {
    long min = delayMin.toNanos();
    return min + random.nextLong(delayMax.toNanos() - min + 1);
  }

  void remove(MemoryPipe pipe) {
    pipes.remove(pipe);
  }

  private final class MemoryTransport implements Transport {
    private final String name;

    MemoryTransport(String name) {
      this.name = name;
    }

    @Override
    public boolean serves(Multiaddr address) {
      return address.last().protocol() == AddressProtocol.MEMORY;
    }

    @Override
    public CompletionStage<Pipe> dial(Multiaddr address, Duration limit) {
      String target = address.part(AddressProtocol.MEMORY).orElseThrow().valueText();
      var dialled = new CompletableFuture<Pipe>();
      schedule.schedule(
          Duration.ofNanos(2 * delayNanos()),
          () -> {
            Consumer<Pipe> accepted = listeners.get(target);
            boolean isPartitioned = target.equals(name) || arePartitioned(name, target);
            boolean isGone = running.get(name) != this;
            if (accepted == null || isPartitioned || isGone) {
              dialled.completeExceptionally(
                  new DefraException(ErrorCode.PEER_UNREACHABLE, "connection refused"));
              return;
            }
            MemoryPipe near = MemoryPipe.pair(MemoryNetwork.this, name, target);
            if (dialled.isDone()) {
              return; // cancelled or timed out
            }
            pipes.add(near);
            pipes.add(near.other());
            accepted.accept(near.other());
            dialled.complete(near);
          });
      return dialled;
    }

    @Override
    public Listener listen(Multiaddr address, Consumer<Pipe> accepted) {
      if (listeners.putIfAbsent(name, accepted) != null) {
        throw new DefraException(
            ErrorCode.ADDRESS_IN_USE, "a host with this name is already listening");
      }
      return new Listener() {
        @Override
        public Multiaddr address() {
          return MemoryNetwork.address(name);
        }

        @Override
        public void close() {
          listeners.remove(name, accepted);
        }
      };
    }
  }
}
