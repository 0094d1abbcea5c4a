package io.defradb.libp2p.transport.memory;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.PipeInput;
import io.defradb.libp2p.transport.PipeReader;
import io.defradb.libp2p.transport.TransferMeter;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * One end of a simulated in-process connection between two libp2p hosts, for tests. It belongs to a
 * {@link MemoryNetwork}.
 */
final class MemoryPipe implements Pipe {
  private static final int UNDERWAY_BYTES_MAX = 256 * 1024;
  private static final int PACKET_BYTES = 1400;

  private final MemoryNetwork network;
  private final String local;
  private final String remote;
  private final TransferMeter meter;
  private final PipeInput input = new PipeInput();
  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
  private MemoryPipe other = this;
  private long arrivalNanos;
  private int underwayBytes;
  private boolean isClosed;
  private boolean hasLost;

  private MemoryPipe(MemoryNetwork network, String local, String remote) {
    this.network = network;
    this.local = local;
    this.remote = remote;
    this.meter = new TransferMeter(network.schedule());
  }

  /** Creates a connection and returns its end at {@code near}. */
  static MemoryPipe pair(MemoryNetwork network, String near, String far) {
    var one = new MemoryPipe(network, near, far);
    one.other = new MemoryPipe(network, far, near);
    one.other.other = one;
    return one;
  }

  MemoryPipe other() {
    return other;
  }

  boolean isOf(String name) {
    return local.equals(name) || remote.equals(name);
  }

  boolean isBetween(String one, String two) {
    return isOf(one) && isOf(two);
  }

  boolean hasLost() {
    return hasLost || other.hasLost;
  }

  @Override
  public EventLoop loop() {
    return network.schedule();
  }

  @Override
  public TransferMeter meter() {
    return meter;
  }

  @Override
  public Multiaddr localAddress() {
    return MemoryNetwork.address(local);
  }

  @Override
  public Multiaddr remoteAddress() {
    return MemoryNetwork.address(remote);
  }

  @Override
  public void read(PipeReader reader) {
    input.read(reader);
  }

  @Override
  public void write(byte[] array, int from, int length) {
    if (!isClosed) {
      unsent.write(array, from, length);
      meter.count(length, 0);
    }
  }

  @Override
  public void flush() {
    if (isClosed || unsent.size() == 0) {
      return;
    }
    byte[] bytes = unsent.toByteArray();
    unsent.reset();
    if (network.arePartitioned(local, remote) || hasLost) {
      hasLost = true; // drop all later data, too
      return;
    }
    underwayBytes += bytes.length;
    network.countSent(local, bytes.length);
    int bytesPerSecond = network.bytesPerSecond();
    if (bytesPerSecond == 0) {
      arrive(0, () -> deliver(bytes));
      return;
    }
    for (int at = 0; at < bytes.length; at += PACKET_BYTES) {
      byte[] packet = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + PACKET_BYTES));
      arrive(TimeUnit.SECONDS.toNanos(packet.length) / bytesPerSecond, () -> deliver(packet));
    }
  }

  /** Schedules an arrival after a random delay and earlier arrivals, plus the time to send it. */
  private void arrive(long sendingNanos, Runnable arrival) {
    long now = loop().nanoTime();
    arrivalNanos = Math.max(arrivalNanos, now + network.delayNanos()) + sendingNanos;
    loop().schedule(Duration.ofNanos(arrivalNanos - now), arrival);
  }

  private void deliver(byte[] bytes) {
    boolean wasFull = !isWritable();
    underwayBytes -= bytes.length;
    other.meter.received(bytes.length);
    try {
      other.input.offer(ByteBuffer.wrap(bytes));
    } catch (DefraException fault) {
      other.input.end(fault);
      other.close();
    }
    if (wasFull && isWritable() && !isClosed) {
      input.writable();
    }
  }

  @Override
  public boolean isWritable() {
    return underwayBytes + unsent.size() < UNDERWAY_BYTES_MAX;
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    flush();
    isClosed = true;
    input.close();
    network.remove(this);
    if (!hasLost && !network.arePartitioned(local, remote)) {
      arrive(0, () -> other.ended("the connection was closed by the peer"));
    }
  }

  /** Ends the connection for both sides immediately. */
  void cut() {
    ended("the connection was cut");
    other.ended("the connection was cut");
  }

  private void ended(String text) {
    if (isClosed) {
      return;
    }
    isClosed = true;
    network.remove(this);
    input.end(new DefraException(ErrorCode.PEER_CLOSED, text));
  }
}
