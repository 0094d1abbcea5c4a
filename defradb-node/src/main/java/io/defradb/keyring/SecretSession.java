package io.defradb.keyring;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.interfaces.DHPublicKey;
import javax.crypto.spec.DHParameterSpec;
import javax.crypto.spec.DHPublicKeySpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.agreement.DHStandardGroups;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.util.BigIntegers;
import org.freedesktop.dbus.DBusPath;
import org.freedesktop.dbus.types.Variant;

/**
 * Encrypts passwords between the node and the Secret Service, with the only algorithm of its
 * specification. Monitors of the bus and the debug log of dbus-java show whole messages.
 */
final class SecretSession {
  private static final String ALGORITHM = "dh-ietf1024-sha256-aes128-cbc-pkcs7";
  private static final String CIPHER = "AES/CBC/PKCS5Padding";
  private static final int KEY_BYTES = 16;

  private final DBusPath path;
  private final SecretKeySpec key;

  /** Opens a session, which ends with the connection. */
  SecretSession(SecretBus bus) throws IOException, GeneralSecurityException {
    var group = DHStandardGroups.rfc2409_1024;
    var generator = KeyPairGenerator.getInstance("DH");
    generator.initialize(new DHParameterSpec(group.getP(), group.getG()));
    KeyPair own = generator.generateKeyPair();
    byte[] offer = BigIntegers.asUnsignedByteArray(((DHPublicKey) own.getPublic()).getY());
    Object[] opened =
        bus.call(SecretBus.SERVICE, "Service.OpenSession", "sv", ALGORITHM, new Variant<>(offer));
    var theirs = new BigInteger(1, bytes(((Variant<?>) opened[0]).getValue()));

    var agreement = KeyAgreement.getInstance("DH");
    agreement.init(own.getPrivate());
    agreement.doPhase(
        KeyFactory.getInstance("DH")
            .generatePublic(new DHPublicKeySpec(theirs, group.getP(), group.getG())),
        true);
    var derivation = new HKDFBytesGenerator(new SHA256Digest());
    derivation.init(HKDFParameters.defaultParameters(agreement.generateSecret()));
    byte[] derived = new byte[KEY_BYTES];
    derivation.generateBytes(derived, 0, KEY_BYTES);
    this.key = new SecretKeySpec(derived, "AES");
    this.path = (DBusPath) opened[1];
  }

  DBusPath path() {
    return path;
  }

  /** Returns the structure of a secret: session, initialization vector, value and content type. */
  Object[] encrypt(String password) throws GeneralSecurityException {
    var cipher = Cipher.getInstance(CIPHER);
    cipher.init(Cipher.ENCRYPT_MODE, key);
    byte[] value = cipher.doFinal(password.getBytes(StandardCharsets.UTF_8));
    return new Object[] {path, cipher.getIV(), value, "text/plain"};
  }

  String decrypt(Object[] secret) throws GeneralSecurityException {
    var cipher = Cipher.getInstance(CIPHER);
    cipher.init(Cipher.DECRYPT_MODE, key, new IvParameterSpec(bytes(secret[1])));
    return new String(cipher.doFinal(bytes(secret[2])), StandardCharsets.UTF_8);
  }

  /** Converts a D-Bus byte array, which dbus-java returns as a list or as an array. */
  private static byte[] bytes(Object array) {
    if (!(array instanceof List<?> list)) {
      return (byte[]) array;
    }
    var bytes = new ByteArrayOutputStream();
    list.forEach(value -> bytes.write((Byte) value));
    return bytes.toByteArray();
  }
}
