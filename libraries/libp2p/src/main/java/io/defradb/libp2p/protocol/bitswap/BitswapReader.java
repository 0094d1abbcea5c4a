package io.defradb.libp2p.protocol.bitswap;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.PendingMessageLimiter;
import io.defradb.libp2p.host.Stream;
import io.defradb.multiformats.Bytes;

/**
 * Decodes the bitswap messages that a peer sends on a libp2p stream and hashes their blocks, on the
 * connection's event loop. Pauses reading while the host's event loop is behind.
 */
final class BitswapReader extends MessageReader {
  private static final int WAITING_MAX = 16;

  private final Stream stream;
  private final Receiver receiver;
  private final PendingMessageLimiter pendingMessageLimiter;
  private boolean wasInsideMessage;

  /** Receives the messages and the end of a stream, on the connection's event loop. */
  interface Receiver {
    /** Handles a message. It must run {@code done}, on any thread, afterwards. */
    void received(Stream stream, BitswapMessage message, Runnable done);

    /** Called when a message has arrived in part, and when none is incomplete any more. */
    void receiving(Stream stream, boolean isInsideMessage);

    void ended(Stream stream, DefraException reason);
  }

  BitswapReader(Stream stream, Receiver receiver) {
    super(stream, BitswapMessage.BYTES_MAX);
    this.stream = stream;
    this.receiver = receiver;
    this.pendingMessageLimiter = new PendingMessageLimiter(stream, WAITING_MAX);
  }

  @Override
  protected void message(Bytes message) {
    BitswapMessage decoded = BitswapMessage.decode(message);
    pendingMessageLimiter.add(done -> receiver.received(stream, decoded, done));
  }

  @Override
  protected void dataHandled() {
    report(isInsideMessage());
  }

  private void report(boolean isInsideMessage) {
    if (isInsideMessage != wasInsideMessage) {
      wasInsideMessage = isInsideMessage;
      receiver.receiving(stream, isInsideMessage);
    }
  }

  @Override
  public void end() {
    report(false);
    stream.closeWrite();
    receiver.ended(stream, new DefraException(ErrorCode.PEER_CLOSED, "the peer ended the stream"));
  }

  @Override
  public void failed(DefraException failure) {
    report(false);
    receiver.ended(stream, failure);
  }
}
