package io.defradb.libp2p.muxer.yamux;

import io.defradb.libp2p.muxer.HostResourceLimits;
import io.defradb.libp2p.muxer.Muxer;
import io.defradb.libp2p.transport.Pipe;

/**
 * Creates a yamux stream multiplexer for each connection of a libp2p host; all of them share the
 * host's stream and memory limits.
 */
public final class Yamux implements Muxer.Factory {
  public static final String PROTOCOL = "/yamux/1.0.0";

  private final YamuxSettings settings;
  private final HostResourceLimits limits;

  public Yamux(YamuxSettings settings) {
    this.settings = settings;
    this.limits = new HostResourceLimits(settings.hostBytesMax(), settings.hostStreamsMax());
  }

  @Override
  public String protocol() {
    return PROTOCOL;
  }

  @Override
  public Muxer over(Pipe pipe, boolean isDialer, Muxer.Listener listener) {
    return new YamuxSession(pipe, isDialer, settings, limits, listener);
  }

  /** Returns the limits of the host, which its other multiplexers share. */
  public HostResourceLimits limits() {
    return limits;
  }

  /** Returns the unread, incomplete and unsent bytes of all sessions. */
  public long keptBytes() {
    return limits.bytes();
  }

  /** Returns the number of open streams that peers opened, in all sessions. */
  public int inboundStreams() {
    return limits.streams();
  }
}
