package io.defradb.db.restore;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.List;

/** Reports that a backup cannot be taken back to a point. */
public final class UnreachablePointException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final boolean allowsInexact;

  /**
   * Creates the error.
   *
   * @param allowsInexact whether everything else can be taken back
   */
  public UnreachablePointException(List<String> reasons, boolean allowsInexact) {
    super(
        ErrorCode.INVALID_ARGUMENT,
        "the backup cannot be taken back to that point, because " + String.join(", and ", reasons));
    this.allowsInexact = allowsInexact;
  }

  public boolean allowsInexact() {
    return allowsInexact;
  }
}
