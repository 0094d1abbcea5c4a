package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.error.DefraException;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.PendingMessageLimiter;
import io.defradb.libp2p.host.Stream;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decodes the gossipsub RPCs that one peer sends on a libp2p stream and verifies the signatures of
 * their messages. It runs on the connection's event loop, so that signatures of many peers are
 * verified in parallel. Verifies new messages only. Pauses reading while the host's event loop is
 * behind.
 */
final class GossipReader extends MessageReader {
  private static final int WAITING_MAX = 32;

  private final Stream stream;
  private final Predicate<SignedMessage> filter;
  private final Receiver receiver;
  private final GossipStats stats;
  private final PendingMessageLimiter pendingMessageLimiter;

  /**
   * Receives frames that contain only messages with valid signatures. It must run {@code done}
   * after handling the frame.
   */
  interface Receiver {
    void received(Stream stream, Rpc rpc, Runnable done);
  }

  /** Creates a reader. {@code filter} selects the messages that are worth verifying. */
  GossipReader(
      Stream stream, Predicate<SignedMessage> filter, Receiver receiver, GossipStats stats) {
    super(stream, Rpc.BYTES_MAX);
    this.stream = stream;
    this.filter = filter;
    this.receiver = receiver;
    this.pendingMessageLimiter = new PendingMessageLimiter(stream, WAITING_MAX);
    this.stats = stats;
  }

  @Override
  protected void message(Bytes frame) {
    if (frame.isEmpty()) {
      return;
    }
    Rpc rpc = Rpc.decode(frame);
    List<SignedMessage> genuine = new ArrayList<>();
    for (SignedMessage message : rpc.messages()) {
      boolean isWanted = filter.test(message);
      if (isWanted && message.isGenuine()) {
        genuine.add(message);
      } else if (isWanted) {
        stats.forged.increment();
      }
    }
    var verified = new Rpc(rpc.subscriptions(), genuine, rpc.control());
    pendingMessageLimiter.add(done -> receiver.received(stream, verified, done));
  }

  @Override
  public void end() {
    stream.closeWrite();
  }

  @Override
  public void failed(DefraException failure) {
    // The peer or its connection is gone; the connection listener handles that.
  }
}
