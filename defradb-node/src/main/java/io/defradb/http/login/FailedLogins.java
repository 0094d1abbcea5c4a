package io.defradb.http.login;

import io.defradb.cache.LruMap;
import io.defradb.error.DefraException;
import io.defradb.http.LoginException;
import io.defradb.identity.UnfitTokenException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Collections;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Limits the failed logins per minute and address. A subject that has logged in from an address has
 * a limit of its own there, so that one client behind a proxy cannot lock the others out. Safe for
 * use by many threads.
 */
final class FailedLogins {
  private static final int PER_MINUTE_MAX = 20;
  private static final int KNOWN_MAX = 10_000;
  private static final Pattern SUBJECT = Pattern.compile("\"sub\"\\s*:\\s*\"([^\"]{1,256})\"");

  private final MinuteCounts failures;
  private final Map<String, Boolean> known = Collections.synchronizedMap(new LruMap<>(KNOWN_MAX));

  FailedLogins(InstantSource clock) {
    this.failures = new MinuteCounts(clock);
  }

  /**
   * Verifies a token, unless its caller has had too many failed attempts. Expired tokens do not
   * count as failed attempts.
   */
  Login check(InetAddress address, String token, Supplier<Login> check) {
    String source = MinuteCounts.keyOf(address);
    String caller = source + " " + subject(token);
    String counted = known.get(caller) == null ? source : caller;
    if (failures.count(counted) >= PER_MINUTE_MAX) {
      throw LoginException.tooManyFailures();
    }
    try {
      Login login = check.get();
      known.put(caller, true);
      return login;
    } catch (DefraException failure) {
      if (!(failure instanceof UnfitTokenException) && !failure.code().category().isRetryable()) {
        failures.add(counted);
      }
      throw failure;
    }
  }

  /** Returns the subject that a token names, without verifying it. */
  private static String subject(String token) {
    String keyId = ApiKey.idOf(token);
    if (keyId != null) {
      return keyId;
    }
    int from = token.indexOf('.') + 1;
    int to = token.lastIndexOf('.');
    try {
      byte[] claims = Base64.getUrlDecoder().decode(to < from ? "" : token.substring(from, to));
      Matcher subject = SUBJECT.matcher(new String(claims, StandardCharsets.UTF_8));
      return subject.find() ? subject.group(1) : "";
    } catch (IllegalArgumentException notBase64) {
      return "";
    }
  }
}
