package io.defradb.client;

import io.defradb.api.PublicApi;
import io.defradb.text.MalformedTextException;
import io.defradb.text.TextEncoding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Creates TLS contexts that trust only the certificates of a PEM file: the node's own, or that of
 * the authority that signed it.
 */
@PublicApi
public final class TrustedCertificates {
  private TrustedCertificates() {}

  /**
   * Returns the context. A replaced file is loaded when the current certificates do not trust a
   * node. Throws {@code IllegalArgumentException} with a clause for users.
   */
  public static SSLContext read(Path pem) {
    return context(null, pem);
  }

  /**
   * Returns a context with optional keys, which trusts a file or else the platform's certificates.
   */
  static SSLContext context(KeyManager @Nullable [] keys, @Nullable Path pem) {
    TrustManager[] trust =
        pem == null ? null : new TrustManager[] {new ReloadingTrustManager(() -> trust(pem))};
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, trust, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this platform has no TLS", e);
    }
  }

  private static X509ExtendedTrustManager trust(Path pem) {
    try {
      var file = new ByteArrayInputStream(TextEncoding.toUncheckedUtf8(Files.readAllBytes(pem)));
      Collection<? extends Certificate> certificates =
          CertificateFactory.getInstance("X.509").generateCertificates(file);
      if (certificates.isEmpty()) {
        throw new IllegalArgumentException("it contains no certificate");
      }
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (Certificate certificate : certificates) {
        trusted.setCertificateEntry("trusted-" + trusted.size(), certificate);
      }
      var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(trusted);
      return (X509ExtendedTrustManager) managers.getTrustManagers()[0];
    } catch (IOException e) {
      throw new IllegalArgumentException("it cannot be read: " + pem, e);
    } catch (GeneralSecurityException | MalformedTextException e) {
      throw new IllegalArgumentException("it contains something other than certificates", e);
    }
  }
}
