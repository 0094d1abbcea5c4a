package io.defradb.libp2p.security.tls;

import io.defradb.crypto.Signer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.peer.PeerKey;
import io.defradb.libp2p.peer.PeerKeys;
import io.defradb.libp2p.transport.LinkException;
import io.defradb.multiformats.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/**
 * Creates and verifies the self-signed X.509 certificates that bind a TLS key to a libp2p peer ID.
 * A certificate created here has its own ECDSA key on P-256. An extension names the peer: {@code
 * SEQUENCE {OCTET STRING public key message, OCTET STRING signature}}, where the peer's identity
 * key signs {@code libp2p-tls-handshake:} followed by the certificate's public key.
 */
record PeerCertificate(PrivateKey key, X509Certificate certificate) {
  private static final ASN1ObjectIdentifier LIBP2P_EXTENSION =
      new ASN1ObjectIdentifier("1.3.6.1.4.1.53594.1.1");
  private static final byte[] SIGNED_PREFIX =
      "libp2p-tls-handshake:".getBytes(StandardCharsets.US_ASCII);

  /**
   * Validity before and after the creation, so that peers with wrong clocks can connect. The key
   * exists only in this process's memory, so the dates protect nothing.
   */
  private static final Duration VALIDITY = Duration.ofDays(36_500);

  private static final int SERIAL_BITS = 63;

  /** Critical extensions that do not forbid the use of the certificate here. */
  private static final Set<String> KNOWN_CRITICAL_EXTENSIONS =
      Set.of(
          LIBP2P_EXTENSION.getId(),
          Extension.keyUsage.getId(),
          Extension.extendedKeyUsage.getId(),
          Extension.basicConstraints.getId(),
          Extension.subjectAlternativeName.getId());

  static PeerCertificate make(Signer owner, SecureRandom random, Instant now) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), random);
      KeyPair keys = generator.generateKeyPair();
      byte[] publicKey = keys.getPublic().getEncoded();
      TBSCertificate toBeSigned = toBeSigned(owner, publicKey, random, now);

      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initSign(keys.getPrivate(), random);
      signature.update(toBeSigned.getEncoded(ASN1Encoding.DER));
      var certificateParts = new ASN1EncodableVector();
      certificateParts.add(toBeSigned);
      certificateParts.add(algorithm());
      certificateParts.add(new DERBitString(signature.sign()));
      byte[] der = new DERSequence(certificateParts).getEncoded(ASN1Encoding.DER);
      X509Certificate certificate =
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(der));
      return new PeerCertificate(keys.getPrivate(), certificate);
    } catch (GeneralSecurityException | IOException e) {
      throw new DefraException(ErrorCode.INTERNAL, "cannot create a certificate", e);
    }
  }

  private static AlgorithmIdentifier algorithm() {
    return new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
  }

  private static TBSCertificate toBeSigned(
      Signer owner, byte[] publicKey, SecureRandom random, Instant now) throws IOException {
    var signedKey = new ASN1EncodableVector();
    signedKey.add(new DEROctetString(PeerKeys.encode(owner.publicKey()).unsafeArray()));
    signedKey.add(new DEROctetString(owner.sign(signedBytes(publicKey))));
    var name = new X500Name("CN=libp2p");
    var generator = new V3TBSCertificateGenerator();
    generator.setSerialNumber(new ASN1Integer(new BigInteger(SERIAL_BITS, random)));
    generator.setSignature(algorithm());
    generator.setIssuer(name);
    generator.setSubject(name);
    Instant begin = Collections.max(List.of(Instant.EPOCH, now.minus(VALIDITY)));
    generator.setStartDate(new Time(Date.from(begin)));
    generator.setEndDate(new Time(Date.from(now.plus(VALIDITY))));
    generator.setSubjectPublicKeyInfo(SubjectPublicKeyInfo.getInstance(publicKey));
    generator.setExtensions(
        new Extensions(
            new Extension(
                LIBP2P_EXTENSION, false, new DERSequence(signedKey).getEncoded(ASN1Encoding.DER))));
    return generator.generateTBSCertificate();
  }

  /**
   * Verifies the signatures and returns the peer that the certificate belongs to. Throws {@code
   * SIGNATURE_INVALID}, {@code PEER_FAULT} or {@code INVALID_KEY}.
   */
  static PeerId verifiedPeer(X509Certificate certificate) {
    CertificateContent content = CertificateContent.of(certificate);
    Extension extension = content.extensions().getExtension(LIBP2P_EXTENSION);
    if (extension == null) {
      throw new DefraException(ErrorCode.PEER_FAULT, "the certificate has no libp2p extension");
    }
    requireSelfSigned(content);
    Bytes keyMessage;
    byte[] signature;
    byte[] publicKey;
    try {
      var signedKey = ASN1Sequence.getInstance(extension.getExtnValue().getOctets());
      keyMessage = Bytes.wrap(ASN1OctetString.getInstance(signedKey.getObjectAt(0)).getOctets());
      signature = ASN1OctetString.getInstance(signedKey.getObjectAt(1)).getOctets();
      publicKey = content.key().getEncoded(ASN1Encoding.DER);
    } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException | IOException e) {
      throw new DefraException(
          ErrorCode.PEER_FAULT, "the libp2p extension of the certificate is malformed", e);
    }
    PeerKey owner = PeerKey.decode(keyMessage);
    if (!owner.verifies(signedBytes(publicKey), signature)) {
      throw new DefraException(
          ErrorCode.SIGNATURE_INVALID, "the peer's signature in the certificate is invalid");
    }
    return PeerId.ofKeyMessage(keyMessage);
  }

  /**
   * Throws {@code PEER_FAULT} if the certificate is expired or not valid yet, or has an unknown
   * critical extension, which might forbid this use (RFC 5280).
   */
  static void requireValid(X509Certificate certificate, Instant now) {
    CertificateContent content = CertificateContent.of(certificate);
    if (now.isBefore(content.begin()) || now.isAfter(content.end())) {
      throw new LinkException(
          LinkException.Reason.CLOCK,
          ErrorCode.PEER_FAULT,
          "the certificate is expired or not valid yet: check the clocks of both nodes. Now: %s, ValidFrom: %s, ValidUntil: %s"
              .formatted(now, content.begin(), content.end()));
    }
    for (ASN1ObjectIdentifier critical : content.extensions().getCriticalExtensionOIDs()) {
      if (!KNOWN_CRITICAL_EXTENSIONS.contains(critical.getId())) {
        throw new DefraException(
            ErrorCode.PEER_FAULT, "the certificate has an unknown critical extension");
      }
    }
  }

  /**
   * Throws {@code SIGNATURE_INVALID} if the certificate's own key has not signed it, or if the
   * signature has unused bits, with which different bytes would represent the same certificate.
   */
  private static void requireSelfSigned(CertificateContent certificate) {
    if (certificate.signature().getPadBits() != 0) {
      throw new DefraException(
          ErrorCode.SIGNATURE_INVALID, "the signature of the certificate has unused bits");
    }
    try {
      SubjectPublicKeyInfo key = certificate.key();
      PublicKey own =
          KeyFactory.getInstance(keyAlgorithm(key))
              .generatePublic(new X509EncodedKeySpec(key.getEncoded(ASN1Encoding.DER)));
      AlgorithmIdentifier algorithm = certificate.algorithm();
      Signature signature = Signature.getInstance(algorithm.getAlgorithm().getId());
      if (algorithm.getAlgorithm().equals(PKCSObjectIdentifiers.id_RSASSA_PSS)) {
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
        parameters.init(algorithm.getParameters().toASN1Primitive().getEncoded());
        signature.setParameter(parameters.getParameterSpec(PSSParameterSpec.class));
      }
      signature.initVerify(own);
      signature.update(certificate.signed());
      if (signature.verify(certificate.signature().getBytes())) {
        return;
      }
    } catch (GeneralSecurityException | IOException | RuntimeException e) {
      throw new DefraException(
          ErrorCode.SIGNATURE_INVALID, "the certificate is not self-signed", e);
    }
    throw new DefraException(ErrorCode.SIGNATURE_INVALID, "the certificate is not self-signed");
  }

  private static String keyAlgorithm(SubjectPublicKeyInfo key) {
    ASN1ObjectIdentifier id = key.getAlgorithm().getAlgorithm();
    return id.equals(X9ObjectIdentifiers.id_ecPublicKey) ? "EC" : id.getId();
  }

  private static byte[] signedBytes(byte[] publicKey) {
    byte[] signed = new byte[SIGNED_PREFIX.length + publicKey.length];
    System.arraycopy(SIGNED_PREFIX, 0, signed, 0, SIGNED_PREFIX.length);
    System.arraycopy(publicKey, 0, signed, SIGNED_PREFIX.length, publicKey.length);
    return signed;
  }
}
