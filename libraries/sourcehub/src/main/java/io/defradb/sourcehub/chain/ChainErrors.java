package io.defradb.sourcehub.chain;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Creates the errors of the chain's client. A failure of the chain has the code BUSY, so that
 * clients, connectors and peers repeat their requests and never take it for a denial.
 */
public final class ChainErrors {
  private static final int DETAIL_CHARACTERS_MAX = 2000;

  private ChainErrors() {}

  /** Returns the error for a chain that does not respond, or responds with an error. */
  public static DefraException unavailable(String detail) {
    return new DefraException(ErrorCode.BUSY, "SourceHub is unavailable", "Cause", cut(detail));
  }

  /** Returns the error for a response that cannot be true. */
  public static DefraException implausible(String detail) {
    return new DefraException(
        ErrorCode.BUSY, "SourceHub has sent a wrong response", "Cause", cut(detail));
  }

  /** Returns the error for a transaction that the chain rejects because of the node's account. */
  static DefraException unaccepted(String account, String log) {
    return new DefraException(
        ErrorCode.BUSY,
        "SourceHub does not accept the node's transaction",
        "Account",
        account,
        "Cause",
        cut(log));
  }

  /** Returns the error for a command that the chain has executed and rejected. */
  static DefraException rejected(String log) {
    ErrorCode code =
        log.contains("UNAUTHORIZED") ? ErrorCode.FORBIDDEN : ErrorCode.INVALID_ARGUMENT;
    return new DefraException(code, "SourceHub has rejected the command: " + cut(log));
  }

  /** Returns the error for a setting of SourceHub. */
  public static DefraException invalidSetting(String rule, String value) {
    return new DefraException(ErrorCode.INVALID_CONFIG, "SourceHub: " + rule, "Value", value);
  }

  /** Restores the thread's interrupt flag, and returns the error that ends its wait. */
  public static DefraException interrupted() {
    Thread.currentThread().interrupt();
    return new DefraException(ErrorCode.BUSY, "interrupted while waiting for SourceHub");
  }

  private static String cut(String detail) {
    return detail.substring(0, Math.min(detail.length(), DETAIL_CHARACTERS_MAX));
  }
}
