package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds gossipsub's inbound and outbound libp2p streams for one peer, tracks the connections to it,
 * and writes the RPCs queued for it. Used on the host's event loop only. One frame is sent at a
 * time; messages queued meanwhile share the next one.
 */
final class GossipLink {
  /** Delay between the frames of a burst, which gives the peer time to process each one. */
  private static final Duration BURST_PAUSE = Duration.ofMillis(4);

  private final PeerId peer;
  private final EventLoop loop;
  private final Outbox outbox;
  private final Set<Connection> connections = new LinkedHashSet<>();
  private @Nullable Stream outbound;
  private @Nullable Stream inbound;
  private boolean isTalking;
  private boolean isOpening;
  private boolean isWriting;
  private int failures;

  GossipLink(PeerId peer, EventLoop loop, int outboxBytesMax) {
    this.peer = peer;
    this.loop = loop;
    this.outbox = new Outbox(outboxBytesMax);
  }

  PeerId peer() {
    return peer;
  }

  Outbox outbox() {
    return outbox;
  }

  /** Returns the live set of connections. */
  Set<Connection> connections() {
    return connections;
  }

  /** Returns whether the peer is known to support the protocol and was added to the router. */
  boolean isTalking() {
    return isTalking;
  }

  void setTalking() {
    isTalking = true;
  }

  /**
   * Returns whether the caller must open a stream. After returning true, it returns false until
   * {@link #opened} or {@link #lost} is called.
   */
  boolean startsOpening() {
    boolean isNeeded = isTalking && outbound == null && !isOpening;
    isOpening |= isNeeded;
    return isNeeded;
  }

  int failures() {
    return failures;
  }

  /** Returns whether this host writes on the stream. */
  boolean isOutbound(Stream stream) {
    return outbound == stream;
  }

  /**
   * Sends the queued messages, or an empty frame if there are none, because the peer expects a
   * first frame.
   */
  void opened(Stream stream) {
    isOpening = false;
    outbound = stream;
    write(stream, outbox.next());
  }

  /** Handles a stream that failed to open or was closed. */
  void lost() {
    isOpening = false;
    outbound = null;
    isWriting = false;
    failures++;
  }

  /** Sets the stream on which the peer writes, and resets its previous one. */
  void receivesOn(Stream stream) {
    if (inbound != null && inbound != stream) {
      inbound.reset();
    }
    inbound = stream;
  }

  void flush() {
    Stream stream = outbound;
    if (stream != null && !isWriting && !outbox.isEmpty()) {
      write(stream, outbox.next());
    }
  }

  private void write(Stream stream, Bytes frame) {
    isWriting = true;
    boolean isBurst = outbox.isBacklogged();
    stream
        .write(MessageReader.frame(frame))
        .whenComplete((done, failure) -> {
          if (isBurst) {
            loop.run(() -> loop.schedule(BURST_PAUSE, () -> written(stream)));
          } else {
            loop.run(() -> written(stream));
          }
        });
  }

  private void written(Stream stream) {
    if (outbound == stream) {
      isWriting = false;
      failures = 0;
      flush();
    }
  }
}
