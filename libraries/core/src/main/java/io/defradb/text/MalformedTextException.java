package io.defradb.text;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Thrown if input text cannot be decoded because its character encoding is not supported. The
 * message is a clause for users.
 */
public final class MalformedTextException extends DefraException {
  private static final long serialVersionUID = 1L;

  MalformedTextException(String message) {
    super(ErrorCode.INVALID_ARGUMENT, message);
  }
}
