package io.defradb.libp2p.protocol.relay;

import io.defradb.error.ErrorCode;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.libp2p.transport.LinkException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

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

  /**
   * Returns how many more bytes one direction can carry. The last byte stays unused, because
   * go-libp2p closes the direction as soon as it is used.
   */
  long bytesLeft(long usedBytes) {
    return bytes <= 0 ? Long.MAX_VALUE : Math.max(0, bytes - 1 - usedBytes);
  }

  /** Returns the failure of a connection that has reached this limit. */
  LinkException reached() {
    List<String> limits = new ArrayList<>();
    if (bytes > 0) {
      limits.add(bytes % 1024 == 0 ? bytes / 1024 + " KiB" : bytes + " bytes");
    }
    if (!duration.isZero()) {
      limits.add(duration.toSeconds() + " s");
    }
    return new LinkException(
        LinkException.Reason.RELAY_LIMIT,
        ErrorCode.PEER_CLOSED,
        "the relay's limit of " + String.join(" or ", limits) + " per connection was reached");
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
