package io.defradb.libp2p.host;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.concurrent.CompletionException;

/**
 * Unwraps the exception of a failed {@code CompletionStage} in the libp2p host and converts it to a
 * {@link DefraException}.
 */
final class Failures {
  private Failures() {}

  static DefraException unwrap(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof DefraException ours
        ? ours
        : new DefraException(ErrorCode.INTERNAL, "unexpected error in the libp2p stack", cause);
  }
}
