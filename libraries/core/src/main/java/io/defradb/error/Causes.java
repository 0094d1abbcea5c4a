package io.defradb.error;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Examines the failure of an asynchronous stage, which may be wrapped. */
public final class Causes {
  private Causes() {}

  /** Returns the exception with which a stage has failed, without its wrapper. */
  public static Throwable of(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /** Returns the exception like {@link #of}, or {@code null} if the stage has not failed. */
  public static @Nullable Throwable ofNullable(@Nullable Throwable failure) {
    return failure == null ? null : of(failure);
  }

  /** Returns whether a stage has failed with this code. */
  public static boolean hasCode(@Nullable Throwable failure, ErrorCode code) {
    return ofNullable(failure) instanceof DefraException known && known.code() == code;
  }
}
