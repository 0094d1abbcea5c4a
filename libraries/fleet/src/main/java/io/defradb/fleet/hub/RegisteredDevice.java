package io.defradb.fleet.hub;

import io.defradb.fleet.MemberReport;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Member;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A device as the hubs know it.
 *
 * @param certificate the content of the newest certificate
 * @param invitation the ID of the invitation with which it joined; empty if that is unknown
 * @param contact {@code null} if no hub has recorded a contact
 */
public record RegisteredDevice(
    Certificate certificate, Bytes invitation, @Nullable Contact contact) {
  /**
   * The last contact between a device and a hub.
   *
   * @param count rises with each contact at any hub, so that hubs need no common clock
   * @param report {@code null} if the device has never reported
   * @param reported when a hub has received the report
   */
  public record Contact(
      long count, String hub, Instant time, @Nullable MemberReport report, Instant reported) {
    /**
     * Returns the contact that follows another.
     *
     * @param report {@code null} to keep the last report
     */
    public static Contact after(
        @Nullable Contact last, String hub, Instant now, @Nullable MemberReport report) {
      Instant time = Instant.ofEpochSecond(now.getEpochSecond());
      long count = last == null ? 1 : last.count + 1;
      return report == null && last != null
          ? new Contact(count, hub, time, last.report, last.reported)
          : new Contact(count, hub, time, report, time);
    }

    static @Nullable Contact newer(@Nullable Contact known, @Nullable Contact other) {
      return known == null || (other != null && CONTACTS.compare(other, known) > 0) ? other : known;
    }

    static Contact of(Fields fields) {
      return new Contact(
          fields.number("count"),
          fields.text("hub"),
          fields.time("time"),
          fields.optional("report", ReportCodec::decode),
          fields.time(fields.has("reported") ? "reported" : "time"));
    }

    Fields toFields() {
      return new Fields()
          .put("count", count)
          .put("hub", hub)
          .put("time", time)
          .put("report", report == null ? null : ReportCodec.encode(report))
          .put("reported", reported);
    }
  }

  private static final Comparator<Contact> CONTACTS =
      Comparator.comparingLong(Contact::count)
          .thenComparing(Contact::time)
          .thenComparing(Contact::hub);

  /** Returns the record of a device without a contact. */
  public static RegisteredDevice of(Certificate certificate) {
    return new RegisteredDevice(certificate, certificate.invitation(), null);
  }

  public Member member() {
    return certificate.member();
  }

  /** Returns the newer of each part of two records of a device. */
  RegisteredDevice merge(RegisteredDevice other) {
    long serials = other.certificate.serial() - certificate.serial();
    boolean isNewer =
        other.certificate.supersedes(certificate)
            || (!certificate.supersedes(other.certificate)
                && other.certificate.issued().isAfter(certificate.issued()));
    return new RegisteredDevice(
        isNewer ? other.certificate : certificate,
        serials > 0 || (serials == 0 && invitation.isEmpty()) ? other.invitation : invitation,
        Contact.newer(contact, other.contact));
  }

  /** Decodes a device. */
  public static RegisteredDevice of(Fields fields) {
    return new RegisteredDevice(
        Certificate.of(fields.fields("certificate")),
        fields.bytes("invitation"),
        fields.optional("contact", Contact::of));
  }

  /** Encodes the device. */
  public Fields toFields() {
    return new Fields()
        .put("certificate", certificate.toFields())
        .put("invitation", invitation)
        .put("contact", contact == null ? null : contact.toFields());
  }
}
