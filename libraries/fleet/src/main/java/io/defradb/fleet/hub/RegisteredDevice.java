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
   */
  public record Contact(long count, String hub, Instant time, @Nullable MemberReport report) {}

  private static final Comparator<Certificate> CERTIFICATES =
      Comparator.comparingLong(Certificate::serial).thenComparing(Certificate::issued);

  private static final Comparator<Contact> CONTACTS =
      Comparator.comparingLong(Contact::count)
          .thenComparing(Contact::time)
          .thenComparing(Contact::hub);

  public Member member() {
    return certificate.member();
  }

  /** Returns the newer of each part of two records of a device. */
  RegisteredDevice merge(RegisteredDevice other) {
    long serials = other.certificate.serial() - certificate.serial();
    return new RegisteredDevice(
        CERTIFICATES.compare(other.certificate, certificate) > 0 ? other.certificate : certificate,
        serials > 0 || (serials == 0 && invitation.isEmpty()) ? other.invitation : invitation,
        contact == null || (other.contact != null && CONTACTS.compare(other.contact, contact) > 0)
            ? other.contact
            : contact);
  }

  /** Decodes a device. */
  public static RegisteredDevice of(Fields fields) {
    return new RegisteredDevice(
        Certificate.of(fields.fields("certificate")),
        fields.bytes("invitation"),
        fields.optional(
            "contact",
            contact ->
                new Contact(
                    contact.number("count"),
                    contact.text("hub"),
                    contact.time("time"),
                    contact.optional("report", ReportCodec::decode))));
  }

  /** Encodes the device. */
  public Fields toFields() {
    var fields =
        new Fields().put("certificate", certificate.toFields()).put("invitation", invitation);
    if (contact != null) {
      fields.put(
          "contact",
          new Fields()
              .put("count", contact.count)
              .put("hub", contact.hub)
              .put("time", contact.time)
              .put("report", contact.report == null ? null : ReportCodec.encode(contact.report)));
    }
    return fields;
  }
}
