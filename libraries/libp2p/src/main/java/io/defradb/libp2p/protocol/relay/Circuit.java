package io.defradb.libp2p.protocol.relay;

import io.defradb.error.DefraException;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Forwards one connection on a libp2p circuit relay server: copies data between the streams of two
 * peers until both have ended or a limit is reached. It copies no faster than each peer reads.
 * Thread-safe.
 */
final class Circuit {
  private final Stream one;
  private final Stream other;
  private final CircuitLimit limit;
  private final Runnable onEnd;
  private final AtomicInteger openDirections = new AtomicInteger(2);
  private final AtomicBoolean hasEnded = new AtomicBoolean();
  private volatile EventLoop.Timer timer = () -> {};

  /** Creates a circuit. {@code onEnd} is called once, on any thread. */
  Circuit(Stream one, Stream other, CircuitLimit limit, Runnable onEnd) {
    this.one = one;
    this.other = other;
    this.limit = limit;
    this.onEnd = onEnd;
  }

  /** Starts the time limit. */
  void start(EventLoop loop) {
    if (!limit.duration().isZero()) {
      timer = loop.schedule(limit.duration(), this::cut);
    }
  }

  /** Returns the reader for the data of the first stream. */
  StreamReader fromOne() {
    return new Direction(one, other);
  }

  /** Returns the reader for the data of the second stream. */
  StreamReader fromOther() {
    return new Direction(other, one);
  }

  /** Resets both streams. */
  void cut() {
    one.reset();
    other.reset();
    end();
  }

  private void end() {
    if (hasEnded.compareAndSet(false, true)) {
      timer.cancel();
      onEnd.run();
    }
  }

  private final class Direction implements StreamReader {
    private final Stream from;
    private final Stream to;
    private long bytes;

    Direction(Stream from, Stream to) {
      this.from = from;
      this.to = to;
    }

    @Override
    public void data(Bytes data) {
      bytes += data.length();
      if (limit.bytes() != 0 && bytes > limit.bytes()) {
        cut();
        return;
      }
      from.pause();
      to.write(data)
          .whenComplete((taken, failure) -> {
            if (failure == null) {
              from.resume();
            } else {
              cut();
            }
          });
    }

    @Override
    public void end() {
      to.closeWrite();
      if (openDirections.decrementAndGet() == 0) {
        Circuit.this.end();
      }
    }

    @Override
    public void failed(DefraException failure) {
      cut();
    }
  }
}
