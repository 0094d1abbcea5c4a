package io.defradb.libp2p.protocol.relay;

import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import java.time.Duration;

/**
 * The maximum duration and data volume that a libp2p circuit relay allows for one relayed
 * connection. Protobuf fields: {@code {1: duration in seconds, 2: data}}.
 *
 * @param duration how long it may last, 0 = unlimited
 * @param bytes how much may be sent in each direction, 0 = unlimited
 */
public record CircuitLimit(Duration duration, long bytes) {
  public static final CircuitLimit NONE = new CircuitLimit(Duration.ZERO, 0);

  /** Returns whether there is any limit. */
  boolean isLimited() {
    return !duration.isZero() || bytes != 0;
  }

  ProtobufWriter write() {
    return new ProtobufWriter().varint(1, duration.toSeconds()).varint(2, bytes);
  }

  static CircuitLimit read(ProtobufReader in) {
    long seconds = 0;
    long bytes = 0;
    while (in.next()) {
      switch (in.field()) {
        case 1 -> seconds = in.varint() & 0xffffffffL;
        case 2 -> bytes = in.varint();
        default -> {}
      }
    }
    return new CircuitLimit(Duration.ofSeconds(seconds), bytes);
  }
}
