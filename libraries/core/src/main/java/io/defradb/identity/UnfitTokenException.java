package io.defradb.identity;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/** Thrown for a correctly signed bearer token that is not valid at this time or on this node. */
public final class UnfitTokenException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final String explanation;

  /**
   * Creates the exception.
   *
   * @param text the error message, which is the Go node's where that node has the same check
   * @param explanation the cause, for the token's holder
   */
  public UnfitTokenException(String text, String explanation) {
    super(ErrorCode.FORBIDDEN, text);
    this.explanation = explanation;
  }

  public String explanation() {
    return explanation;
  }
}
