package io.defradb.libp2p.address;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Thrown when a component of a libp2p multiaddr, such as its IP address or peer ID, is invalid.
 * {@link Multiaddr} adds the full address to the message.
 */
final class MalformedAddressException extends DefraException {
  private static final long serialVersionUID = 1L;

  MalformedAddressException(String text) {
    super(ErrorCode.INVALID_ARGUMENT, text);
  }
}
