package io.defradb.http.login;

import io.defradb.error.DefraException;
import io.defradb.http.LoginException;
import io.defradb.identity.UnfitTokenException;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * Tells an address to slow down after many failed logins in a minute. Credentials are always
 * verified, because they are too long to be guessed, and clients behind a proxy share its address.
 * Safe for use by many threads.
 */
final class FailedLogins {
  private static final int PER_MINUTE_MAX = 20;

  private final MinuteCounts failures;

  FailedLogins(InstantSource clock) {
    this.failures = new MinuteCounts(clock);
  }

  /** Verifies a token. Expired tokens do not count as failed attempts. */
  Login check(InetAddress address, Supplier<Login> check) {
    try {
      return check.get();
    } catch (DefraException failure) {
      boolean isWrong =
          !(failure instanceof UnfitTokenException) && !failure.code().category().isRetryable();
      throw isWrong && failures.add(MinuteCounts.keyOf(address)) > PER_MINUTE_MAX
          ? LoginException.tooManyFailures()
          : failure;
    }
  }
}
