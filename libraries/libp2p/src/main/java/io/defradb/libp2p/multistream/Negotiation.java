package io.defradb.libp2p.multistream;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Base class of the state machines for the two sides of multistream-select, by which libp2p peers
 * agree on a protocol. The sides are {@link Proposal} and {@link Response}. Each is fed the
 * received bytes, returns the bytes to send, and consumes nothing beyond the agreement, where the
 * data of the agreed protocol begins.
 */
public abstract sealed class Negotiation permits Proposal, Response {
  static final String HEADER = "/multistream/1.0.0";
  static final String NOT_AVAILABLE = "na";

  private boolean hasHeader;
  private @Nullable String agreed;

  Negotiation() {}

  /** Returns the agreed protocol, or {@code null} if there is none yet. */
  public final @Nullable String agreed() {
    return agreed;
  }

  final void agreeOn(String protocol) {
    agreed = protocol;
  }

  /**
   * Consumes complete lines from {@code in} until the sides agree, and passes the bytes to send to
   * {@code out}. Throws {@code PEER_FAULT} for a malformed line and {@code PROTOCOL_NOT_SPOKEN}
   * when no agreement is possible any more.
   */
  public final void feed(ByteBuffer in, Consumer<Bytes> out) {
    while (agreed == null) {
      String line = Line.read(in);
      if (line == null) {
        return;
      }
      if (hasHeader) {
        handleLine(line, out);
      } else if (line.equals(HEADER)) {
        hasHeader = true;
        handleHeader(out);
      } else {
        throw new DefraException(
            ErrorCode.PEER_FAULT, "the peer does not support multistream-select 1.0.0");
      }
    }
  }

  /** Handles the peer's header. */
  abstract void handleHeader(Consumer<Bytes> out);

  /** Handles a line that follows the header. */
  abstract void handleLine(String line, Consumer<Bytes> out);
}
