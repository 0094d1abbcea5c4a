package io.defradb.fleet.signed;

import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.time.Instant;

/**
 * A hub's statement that a device is a member.
 *
 * @param serial counts the enrolments of the peer ID; a renewal keeps it
 */
public record Certificate(Member member, long serial, Instant issued, Instant expiry) {
  private static final Duration LIFETIME = Duration.ofDays(30);
  private static final Duration RENEWAL_AGE = Duration.ofDays(1);

  /** Returns a certificate with the full lifetime. */
  public static Certificate issue(Member member, long serial, Instant now) {
    Instant issued = Instant.ofEpochSecond(now.getEpochSecond());
    return new Certificate(member, serial, issued, issued.plus(LIFETIME));
  }

  /** Returns whether the certificate is a day old, or was issued while a clock was ahead. */
  public boolean needsRenewal(Instant now) {
    return Duration.between(issued, now).abs().compareTo(RENEWAL_AGE) > 0;
  }

  public static Certificate decode(Bytes payload) {
    return of(Fields.decode(payload));
  }

  /** Decodes a certificate. */
  public static Certificate of(Fields fields) {
    return new Certificate(
        Member.of(fields), fields.number("serial"), fields.time("issued"), fields.time("expiry"));
  }

  public Fields toFields() {
    return member.toFields().put("serial", serial).put("issued", issued).put("expiry", expiry);
  }
}
