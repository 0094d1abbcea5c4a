package io.defradb.libp2p.transport;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when a libp2p connection fails for a reason that an operator can remove. */
public final class LinkException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final Reason reason;

  /** The reason of the failure. */
  public enum Reason {
    /** The peer at the dialled address has another peer ID. */
    OTHER_PEER,
    /** The peer's certificate is not valid at this host's time. */
    CLOCK,
    /** A relay has ended the connection at its limit of data or time. */
    RELAY_LIMIT
  }

  public LinkException(Reason reason, ErrorCode code, String text) {
    super(code, text);
    this.reason = reason;
  }

  /** Returns the failure of a handshake with a peer other than the dialled one. */
  public static LinkException otherPeer(PeerId expected, PeerId actual) {
    return new LinkException(
        Reason.OTHER_PEER,
        ErrorCode.PEER_FAULT,
        "peer id mismatch: another peer is at the address. Expected: %s, Actual: %s"
            .formatted(expected, actual));
  }

  /** Returns the first exception of this class among a failure and its causes. */
  public static Optional<LinkException> find(@Nullable Throwable failure) {
    for (Throwable next = failure; next != null; next = next.getCause()) {
      if (next instanceof LinkException found) {
        return Optional.of(found);
      }
    }
    return Optional.empty();
  }

  /** Returns whether a failure or one of its causes has the given reason. */
  public static boolean isCausedBy(@Nullable Throwable failure, Reason reason) {
    return find(failure).filter(found -> found.reason == reason).isPresent();
  }

  public Reason reason() {
    return reason;
  }
}
