package io.defradb.http;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/** Rejects a login with a status and a message of its own. */
public final class LoginException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String user;

  private LoginException(ErrorCode code, String text, int status, String user) {
    super(code, text);
    this.status = status;
    this.user = user;
  }

  /** Rejects a caller that has proved its name, but has no rights on this node. */
  public static LoginException withoutRole(String user) {
    return new LoginException(
        ErrorCode.FORBIDDEN,
        user + " has no role on this node: see defradb client role grant",
        403,
        user);
  }

  /** Rejects wrong credentials after too many attempts have failed. */
  public static LoginException tooManyFailures() {
    return new LoginException(
        ErrorCode.BUSY, "too many failed logins from this address, try again in a minute", 429, "");
  }

  public int status() {
    return status;
  }

  /** Returns the name of the caller; empty = unknown. */
  public String user() {
    return user;
  }
}
