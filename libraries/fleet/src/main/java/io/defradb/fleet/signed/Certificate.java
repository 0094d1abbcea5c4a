package io.defradb.fleet.signed;

import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.time.Instant;

/**
 * A hub's statement that a device is a member.
 *
 * @param serial rises with each enrolment of the peer ID and each change of the member; a renewal
 *     keeps it
 * @param invitation the ID of the invitation with which it joined; empty if that is unknown
 */
public record Certificate(
    Member member, long serial, Bytes invitation, Instant issued, Instant expiry) {
  private static final Duration LIFETIME = Duration.ofDays(30);
  private static final Duration RENEWAL_AGE = Duration.ofDays(1);

  /** Returns a certificate with the full lifetime. */
  public static Certificate issue(Member member, long serial, Bytes invitation, Instant now) {
    Instant issued = Instant.ofEpochSecond(now.getEpochSecond());
    return new Certificate(member, serial, invitation, issued, issued.plus(LIFETIME));
  }

  /**
   * Returns whether this certificate replaces another one of the same device. Of two changes with
   * one serial, which hubs have made concurrently, all members choose the same.
   */
  public boolean supersedes(Certificate other) {
    return serial == other.serial
        ? !member.equals(other.member)
            && member.toFields().encode().compareTo(other.member.toFields().encode()) > 0
        : serial > other.serial;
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
        Member.of(fields),
        fields.number("serial"),
        fields.has("invitation") ? fields.bytes("invitation") : Bytes.EMPTY,
        fields.time("issued"),
        fields.time("expiry"));
  }

  public Fields toFields() {
    return member
        .toFields()
        .put("serial", serial)
        .put("invitation", invitation.isEmpty() ? null : invitation)
        .put("issued", issued)
        .put("expiry", expiry);
  }
}
