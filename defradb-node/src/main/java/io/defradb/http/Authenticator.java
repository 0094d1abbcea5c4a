package io.defradb.http;

import org.jspecify.annotations.Nullable;

/**
 * Verifies the bearer token of an HTTP request and returns the caller's identity. Safe for use by
 * many threads.
 */
@FunctionalInterface
public interface Authenticator {
  /**
   * Evaluates the {@code Authorization} header.
   *
   * @param authorization value of the header; {@code null} or empty = anonymous
   * @param host the request's Host header in lower case
   * @throws io.defradb.error.DefraException FORBIDDEN if there is a value but no valid token
   */
  Credentials authenticate(@Nullable String authorization, String host);
}
