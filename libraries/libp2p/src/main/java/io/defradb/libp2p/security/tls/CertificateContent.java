package io.defradb.libp2p.security.tls;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.time.Instant;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.ASN1UTCTime;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * Parses the fields of an X.509 version 3 certificate that are needed to authenticate a peer in
 * libp2p's TLS handshake (RFC 5280, section 4.1). The parsers of Java and Bouncy Castle refuse the
 * certificates of rust-libp2p and js-libp2p, because their names are empty.
 *
 * @param signed the bytes that the signature covers
 */
record CertificateContent(
    byte[] signed,
    Instant begin,
    Instant end,
    SubjectPublicKeyInfo key,
    Extensions extensions,
    AlgorithmIdentifier algorithm,
    ASN1BitString signature) {
  private static final int ALGORITHM = 2;
  private static final int VALIDITY = 4;
  private static final int KEY = 6;
  private static final int EXTENSIONS_TAG = 3;

  /** Parses a certificate. Throws {@code PEER_FAULT} if it is malformed. */
  static CertificateContent of(X509Certificate certificate) {
    try {
      var whole = ASN1Sequence.getInstance(certificate.getEncoded());
      var content = ASN1Sequence.getInstance(whole.getObjectAt(0));
      var validity = ASN1Sequence.getInstance(content.getObjectAt(VALIDITY));
      var algorithm = AlgorithmIdentifier.getInstance(whole.getObjectAt(1));
      if (!algorithm.equals(AlgorithmIdentifier.getInstance(content.getObjectAt(ALGORITHM)))) {
        throw new IllegalArgumentException("the certificate names two signature algorithms");
      }
      return new CertificateContent(
          content.getEncoded(ASN1Encoding.DER),
          time(validity.getObjectAt(0)),
          time(validity.getObjectAt(1)),
          SubjectPublicKeyInfo.getInstance(content.getObjectAt(KEY)),
          extensions(content.getObjectAt(content.size() - 1)),
          algorithm,
          ASN1BitString.getInstance(whole.getObjectAt(2)));
    } catch (CertificateEncodingException | IOException | ParseException | RuntimeException e) {
      throw new DefraException(ErrorCode.PEER_FAULT, "the certificate is malformed", e);
    }
  }

  private static Instant time(ASN1Encodable time) throws ParseException {
    return time instanceof ASN1UTCTime utc
        ? utc.getAdjustedDate().toInstant()
        : ASN1GeneralizedTime.getInstance(time).getDate().toInstant();
  }

  private static Extensions extensions(ASN1Encodable last) {
    return last instanceof ASN1TaggedObject tagged && tagged.hasContextTag(EXTENSIONS_TAG)
        ? Extensions.getInstance(tagged, true)
        : new Extensions(new Extension[0]);
  }
}
