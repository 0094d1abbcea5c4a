package io.defradb.libp2p.security;

import io.defradb.error.DefraException;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.PipeInput;
import io.defradb.libp2p.transport.PipeReader;
import io.defradb.libp2p.transport.TransferMeter;

/**
 * Base class of the encryption layers (Noise, TLS) of a libp2p connection, which wrap an underlying
 * byte stream and transform its data.
 */
public abstract class LayeredPipe implements Pipe, PipeReader {
  protected final Pipe below;
  protected final PipeInput input = new PipeInput();

  protected LayeredPipe(Pipe below) {
    this.below = below;
  }

  @Override
  public final EventLoop loop() {
    return below.loop();
  }

  @Override
  public final Multiaddr localAddress() {
    return below.localAddress();
  }

  @Override
  public final Multiaddr remoteAddress() {
    return below.remoteAddress();
  }

  @Override
  public final boolean isLimited() {
    return below.isLimited();
  }

  @Override
  public final boolean isProxied() {
    return below.isProxied();
  }

  @Override
  public final TransferMeter meter() {
    return below.meter();
  }

  @Override
  public final void read(PipeReader reader) {
    input.read(reader);
  }

  @Override
  public boolean isWritable() {
    return below.isWritable();
  }

  @Override
  public void writable() {
    input.writable();
  }

  @Override
  public void closed(DefraException cause) {
    input.end(cause);
  }

  @Override
  public final void abort() {
    input.close();
    below.abort();
  }

  @Override
  public void close() {
    input.close();
    flush();
    below.close();
  }
}
