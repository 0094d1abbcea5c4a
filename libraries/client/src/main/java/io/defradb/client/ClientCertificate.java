package io.defradb.client;

import io.defradb.api.PublicApi;
import io.defradb.text.TextEncoding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Creates TLS contexts with which a client logs in to a node by a certificate. */
@PublicApi
public final class ClientCertificate {
  private static final Pattern SECTION =
      Pattern.compile("-----BEGIN (CERTIFICATE|PRIVATE KEY)-----([^-]*)-----END \\1-----");

  private ClientCertificate() {}

  /**
   * Returns the context. Throws {@code IllegalArgumentException} with a clause for users.
   *
   * @param pem a file with the certificate, its intermediates, and its key in PKCS #8 without a
   *     passphrase
   * @param trusted see {@link TrustedCertificates}; {@code null} = the platform's certificates
   */
  public static SSLContext read(Path pem, @Nullable Path trusted) {
    try {
      List<Certificate> chain = new ArrayList<>();
      byte[] key = null;
      for (Matcher section = SECTION.matcher(TextEncoding.read(pem)); section.find(); ) {
        byte[] der = Base64.getMimeDecoder().decode(section.group(2));
        if (section.group(1).equals("CERTIFICATE")) {
          chain.add(
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(der)));
        } else {
          key = der;
        }
      }
      if (chain.isEmpty() || key == null) {
        throw new IllegalArgumentException(
            "it needs a CERTIFICATE and a PRIVATE KEY; openssl pkey converts other keys");
      }
      return TrustedCertificates.context(keyManagers(chain, key), trusted);
    } catch (IOException e) {
      throw new IllegalArgumentException("it cannot be read: " + pem, e);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("its certificate or key is invalid", e);
    }
  }

  private static KeyManager[] keyManagers(List<Certificate> chain, byte[] key)
      throws GeneralSecurityException, IOException {
    String algorithm = chain.get(0).getPublicKey().getAlgorithm();
    char[] password = new char[0];
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        "client",
        KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(key)),
        password,
        chain.toArray(Certificate[]::new));
    var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(store, password);
    return managers.getKeyManagers();
  }
}
