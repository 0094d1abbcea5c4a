package io.defradb.lake;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the data lake's Parquet files cannot be written or queried. The message explains the
 * reason to the user.
 */
public final class LakeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public LakeException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
