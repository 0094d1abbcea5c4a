package io.defradb.client;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A TLS trust manager that reloads its trusted certificates from their file when a server's
 * certificate fails validation. A node may renew its certificate and replace the file while this
 * process runs for months. Reloaded certificates are kept only if they make the node trusted.
 */
final class ReloadingTrustManager extends X509ExtendedTrustManager {
  private final Supplier<X509ExtendedTrustManager> file;
  private volatile X509ExtendedTrustManager current;

  /**
   * @param file reads the certificates; throws {@code IllegalArgumentException} if it cannot
   */
  ReloadingTrustManager(Supplier<X509ExtendedTrustManager> file) {
    this.file = file;
    this.current = file.get();
  }

  private interface Check {
    void by(X509ExtendedTrustManager trust) throws CertificateException;
  }

  private void check(Check chain) throws CertificateException {
    try {
      chain.by(current);
    } catch (CertificateException untrusted) {
      X509ExtendedTrustManager renewed = renewed(untrusted);
      chain.by(renewed);
      current = renewed;
    }
  }

  private X509ExtendedTrustManager renewed(CertificateException untrusted)
      throws CertificateException {
    try {
      return file.get();
    } catch (IllegalArgumentException unusable) {
      untrusted.addSuppressed(unusable);
      throw untrusted;
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(trust -> trust.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(trust -> trust.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(trust -> trust.checkServerTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(trust -> trust.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(trust -> trust.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(trust -> trust.checkClientTrusted(chain, type));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return current.getAcceptedIssuers();
  }
}
