package io.defradb.document;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Thrown for a value that has the right type, but cannot be stored as it is. The message names the
 * cause and the remedy.
 */
public final class InexactValueException extends DefraException {
  private static final long serialVersionUID = 1L;

  InexactValueException(String text) {
    super(ErrorCode.INVALID_VALUE, text);
  }
}
