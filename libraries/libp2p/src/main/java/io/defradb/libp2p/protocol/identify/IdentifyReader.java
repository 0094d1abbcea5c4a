package io.defradb.libp2p.protocol.identify;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.Stream;
import io.defradb.multiformats.Bytes;
import java.util.function.Consumer;

/**
 * Reads a peer's message of the libp2p identify protocol from a stream, merging its parts until the
 * stream ends.
 */
final class IdentifyReader extends MessageReader {
  static final int PART_BYTES_MAX = 8192;
  static final int PARTS_MAX = 10;

  private final Consumer<IdentifyMessage> receiver;
  private IdentifyMessage message = IdentifyMessage.EMPTY;
  private int parts;

  IdentifyReader(Stream stream, Consumer<IdentifyMessage> receiver) {
    super(stream, PART_BYTES_MAX);
    this.receiver = receiver;
  }

  @Override
  protected void message(Bytes part) {
    if (++parts > PARTS_MAX) {
      throw new DefraException(ErrorCode.PEER_FAULT, "too many parts of an identify message");
    }
    message = message.plus(part);
  }

  @Override
  public void end() {
    if (parts > 0 && !isInsideMessage()) {
      receiver.accept(message);
    }
  }

  @Override
  public void failed(DefraException failure) {
    // An incomplete message is ignored.
  }
}
