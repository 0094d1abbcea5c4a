package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.error.DefraException;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.multiformats.Bytes;

/**
 * Watches this host's write-only gossipsub stream to a peer, and reports it as lost when it ends,
 * fails or unexpectedly receives data. The peer sends nothing on it.
 */
record SilentReader(Runnable lost) implements StreamReader {
  @Override
  public void data(Bytes bytes) {
    lost.run();
  }

  @Override
  public void end() {
    lost.run();
  }

  @Override
  public void failed(DefraException failure) {
    lost.run();
  }
}
