package io.defradb.http.login;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;

/** Derives a login from a client certificate that TLS has verified. */
final class CertificateLogin {
  private CertificateLogin() {}

  /** The principal is named after the only common name of the subject. */
  static Login of(X509Certificate certificate, Instant now) {
    X500Name subject = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    List<AttributeTypeAndValue> names =
        Stream.of(subject.getRDNs(BCStyle.CN))
            .flatMap(part -> Stream.of(part.getTypesAndValues()))
            .filter(attribute -> attribute.getType().equals(BCStyle.CN))
            .toList();
    if (names.size() != 1 || !(names.getFirst().getValue() instanceof ASN1String name)) {
      throw Login.unfit("the subject of the certificate needs exactly one common name");
    }
    // A connection or a resumed session can last longer than the certificate.
    Duration validFor = Login.remaining("certificate", certificate.getNotAfter().toInstant(), now);
    return new Login(
        Login.principal("cert", name.getString()), "certificate", Set.of(), validFor, null);
  }
}
