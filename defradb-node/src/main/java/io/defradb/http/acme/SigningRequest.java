package io.defradb.http.acme;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.CertificationRequest;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/**
 * Encodes a certificate signing request (PKCS #10). The builder of acme4j needs the JCA classes of
 * Bouncy Castle, which the program omits because they slow down every start.
 */
final class SigningRequest {
  private SigningRequest() {}

  static byte[] encode(List<String> domains, KeyPair key)
      throws IOException, GeneralSecurityException {
    var names =
        new GeneralNames(
            domains.stream()
                .map(domain -> new GeneralName(GeneralName.dNSName, domain))
                .toArray(GeneralName[]::new));
    var extensions =
        new Extensions(Extension.create(Extension.subjectAlternativeName, false, names));
    var info =
        new CertificationRequestInfo(
            new X500Name(new RDN[0]),
            SubjectPublicKeyInfo.getInstance(key.getPublic().getEncoded()),
            new DERSet(
                new Attribute(
                    PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, new DERSet(extensions))));
    var signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(key.getPrivate());
    signature.update(info.getEncoded(ASN1Encoding.DER));
    return new CertificationRequest(
            info,
            new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256),
            new DERBitString(signature.sign()))
        .getEncoded(ASN1Encoding.DER);
  }
}
