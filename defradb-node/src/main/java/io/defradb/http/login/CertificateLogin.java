package io.defradb.http.login;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;

/** Derives a login from a client certificate that TLS has verified. */
final class CertificateLogin {
  private CertificateLogin() {}

  /** The principal is named after the only common name of the subject. */
  static Login of(X509Certificate certificate, Instant now) {
    RDN[] names =
        X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded())
            .getRDNs(BCStyle.CN);
    if (names.length != 1
        || names[0].isMultiValued()
        || !(names[0].getFirst().getValue() instanceof ASN1String name)) {
      throw Login.unfit("the subject of the certificate needs exactly one common name");
    }
    // A connection or a resumed session can last longer than the certificate.
    Duration validFor = Login.remaining("certificate", certificate.getNotAfter().toInstant(), now);
    return new Login(
        Login.principal("cert", name.getString()), "certificate", Set.of(), validFor, null);
  }
}
