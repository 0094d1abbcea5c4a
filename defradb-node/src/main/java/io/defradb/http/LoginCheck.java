package io.defradb.http;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.error.DefraException;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** Finds out who sends an HTTP request, by any kind of login. Safe for use by many threads. */
public interface LoginCheck {
  /**
   * The evidence of a request.
   *
   * @param authorization the value of the header; {@code null} or empty = none
   * @param host the Host header in lower case
   * @param isLocal whether the client is on the node's machine
   * @param certificate the client's certificate, which TLS has verified; {@code null} = none
   */
  record Attempt(
      @Nullable String authorization,
      String host,
      InetAddress address,
      boolean isLocal,
      @Nullable X509Certificate certificate) {}

  /**
   * Returns the caller.
   *
   * @throws LoginException if the login is rejected for another reason than wrong credentials
   * @throws DefraException FORBIDDEN for wrong credentials; a retryable error if they cannot be
   *     checked now
   */
  Credentials login(Attempt attempt);

  /** Returns whether a caller on this machine, or on another machine, needs a login. */
  default boolean isRequiredOf(boolean isLocal) {
    return false;
  }

  /**
   * Throws FORBIDDEN unless a caller on another machine may use a permission. Node access control
   * alone would allow everything while it is not enabled.
   */
  default void requireOfRemote(Principal principal, Permission permission) {}

  /** Returns whether a login may wait for another server, which an event loop must not do. */
  default boolean mayBlock() {
    return false;
  }

  /** Returns the DID that tokens for this node name; empty = none. */
  default String nodeDid() {
    return "";
  }

  /** Returns the ID of the API key in an attempt, without verifying it; {@code null} = none. */
  default @Nullable String keyId(Attempt attempt) {
    return null;
  }

  /** Returns whether the headers from an address say truly whose request it forwards. */
  default boolean isTrustedProxy(InetAddress address) {
    return false;
  }
}
