package io.defradb.libp2p.transport;

import io.defradb.api.PublicApi;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the bytes of all direct connections of a host, with their handshakes and encryption,
 * without the headers of IP, TCP, UDP and WebSocket. Thread-safe.
 */
@PublicApi
public final class Traffic {
  private final LongAdder sent = new LongAdder();
  private final LongAdder received = new LongAdder();

  /** Creates counters that begin at zero. */
  public Traffic() {}

  void add(long sentBytes, long receivedBytes) {
    sent.add(sentBytes);
    received.add(receivedBytes);
  }

  /** Returns the bytes sent since the host was created. */
  public long sentBytes() {
    return sent.sum();
  }

  /** Returns the bytes received since the host was created. */
  public long receivedBytes() {
    return received.sum();
  }
}
