package io.defradb.quickstart.server;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * Thrown to abort the quickstart with a message that explains the problem and its solution to the
 * user.
 */
public final class QuickstartException extends DefraException {
  private static final long serialVersionUID = 1L;

  public QuickstartException(String sentence) {
    this(sentence, null);
  }

  public QuickstartException(String sentence, @Nullable Throwable cause) {
    super(ErrorCode.UNAVAILABLE, sentence, cause);
  }
}
