package io.defradb.http.tls;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.logging.Loggers;
import io.defradb.text.TextEncoding;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the server's TLS certificate and private key, sets up TLS for new connections with them,
 * and reloads them after a renewal. {@link #refresh} loads renewed files; unusable files are
 * ignored and logged once. Safe for use by many threads.
 */
public final class TlsContext {
  private static final Logger LOG = Loggers.get("http");

  /** The type number of DNS names in X.509. */
  private static final int DNS_NAME = 2;

  private static final List<String> CIPHERS =
      List.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

  private final TlsSettings settings;
  private final List<X509Certificate> clientAuthorities;
  private volatile SslContext current;
  private volatile List<String> names;
  private TlsFiles served;
  private String lastError = "";
  private boolean isErrorLogged;

  /**
   * Reads both files.
   *
   * @throws DefraException INVALID_CONFIG if a file is missing or unusable
   */
  public TlsContext(TlsSettings settings) {
    this.settings = settings;
    Path authorities = settings.clientAuthorities();
    this.clientAuthorities = authorities == null ? List.of() : authorities(authorities);
    this.served = TlsFiles.read(settings);
    this.current = context(served);
    this.names = names(served);
  }

  /**
   * Creates the first handler of a new connection.
   *
   * @param handshakeMax time limit from the connection to the end of the handshake
   */
  public ChannelHandler newConnectionHandler(Duration handshakeMax) {
    return new TlsDetectionHandler(current, handshakeMax);
  }

  /** Creates the server's side of a new connection, for protocols other than HTTP. */
  public SSLEngine newEngine() {
    return current.newEngine(ByteBufAllocator.DEFAULT);
  }

  /** Returns the certificate that new connections get. */
  public synchronized X509Certificate certificate() {
    try {
      return chain(served).getFirst();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the served certificate was parsed before", e);
    }
  }

  /** Returns the DNS names in the current certificate. */
  public List<String> names() {
    return names;
  }

  /**
   * Loads the files again if they have changed. It compares their content, because a time stamp
   * misses two writes in one tick. Errors are logged at the second check: a renewal writes one file
   * after the other.
   */
  public synchronized void refresh() {
    try {
      TlsFiles files = TlsFiles.read(settings);
      if (!files.equals(served)) {
        current = context(files);
        names = names(files);
        served = files;
        LOG.info("Renewed the TLS certificate");
      }
      lastError = "";
    } catch (DefraException unusable) {
      reportError(unusable.getMessage());
    }
  }

  private void reportError(String reason) {
    if (!reason.equals(lastError)) {
      lastError = reason;
      isErrorLogged = false;
    } else if (!isErrorLogged) {
      isErrorLogged = true;
      LOG.atError()
          .addKeyValue("Error", reason)
          .log("Cannot use the renewed TLS files, keeping the previous certificate");
    }
  }

  /** Returns the certificate that the client of a connection has proved; {@code null} = none. */
  public static @Nullable X509Certificate clientCertificate(ChannelPipeline pipeline) {
    SslHandler tls = pipeline.get(SslHandler.class);
    try {
      return tls == null
          ? null
          : (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException none) {
      return null;
    }
  }

  private static List<X509Certificate> authorities(Path file) {
    try {
      return certificates(TextEncoding.read(file));
    } catch (GeneralSecurityException | IOException | IllegalArgumentException unusable) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "cannot use the authorities of client certificates",
          "File",
          file,
          "Reason",
          unusable instanceof IOException unread ? FileReason.of(unread) : reason(unusable));
    }
  }

  private SslContext context(TlsFiles files) {
    try {
      PrivateKey key = key(files);
      List<X509Certificate> chain = chain(files);
      if (!TlsKey.isPair(key, chain.getFirst().getPublicKey())) {
        throw new GeneralSecurityException("the key is not that of the first certificate");
      }
      var builder = SslContextBuilder.forServer(key, chain);
      if (!clientAuthorities.isEmpty()) {
        builder.trustManager(clientAuthorities).clientAuth(ClientAuth.OPTIONAL);
      }
      return builder
          .protocols("TLSv1.3", "TLSv1.2")
          .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
          .build();
    } catch (GeneralSecurityException | IOException | IllegalArgumentException unusable) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "cannot use the TLS certificate and key. "
              + files.names()
              + ", Reason: "
              + reason(unusable));
    }
  }

  /** Returns the DNS names. It runs after {@link #context}, which rejects invalid certificates. */
  private static List<String> names(TlsFiles files) {
    var names = new ArrayList<String>();
    try {
      Collection<List<?>> all = chain(files).getFirst().getSubjectAlternativeNames();
      if (all != null) {
        for (List<?> name : all) {
          if (name.get(0) instanceof Integer kind && kind == DNS_NAME) {
            names.add(String.valueOf(name.get(1)));
          }
        }
      }
    } catch (GeneralSecurityException unreadable) {
      LOG.warn("Cannot read the names in the TLS certificate", unreadable);
    }
    return names;
  }

  private static PrivateKey key(TlsFiles files) throws GeneralSecurityException, IOException {
    for (PemSection section : PemSection.all(files.key())) {
      if (section.isEncrypted()) {
        throw new GeneralSecurityException("the key is encrypted, store it without a passphrase");
      }
      if (section.isKey()) {
        return TlsKey.read(section);
      }
    }
    throw new GeneralSecurityException("there is no private key");
  }

  private static List<X509Certificate> chain(TlsFiles files) throws GeneralSecurityException {
    return certificates(files.certificate());
  }

  private static List<X509Certificate> certificates(String pem) throws GeneralSecurityException {
    var chain = new ArrayList<X509Certificate>();
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    for (PemSection section : PemSection.all(pem)) {
      if (section.isCertificate()) {
        var der = new ByteArrayInputStream(section.der());
        chain.add((X509Certificate) factory.generateCertificate(der));
      }
    }
    if (chain.isEmpty()) {
      throw new GeneralSecurityException("there is no certificate");
    }
    return chain;
  }

  private static String reason(Throwable failure) {
    Throwable deepest = failure;
    while (deepest.getCause() != null) {
      deepest = deepest.getCause();
    }
    return String.valueOf(deepest.getMessage());
  }
}
