package io.defradb.libp2p.security.tls;

import io.defradb.error.DefraException;
import io.defradb.libp2p.transport.LinkException;
import io.defradb.logging.Loggers;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A TLS trust manager that accepts every valid self-signed libp2p certificate, without a
 * certificate authority or host name check. The peer ID is checked after the handshake.
 */
final class PeerTrustManager extends X509ExtendedTrustManager {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration WARNING_PAUSE = Duration.ofMinutes(1);

  private final InstantSource clock;
  private final Map<SSLEngine, DefraException> rejections =
      Collections.synchronizedMap(new WeakHashMap<>());
  private Instant nextWarning = Instant.MIN;

  PeerTrustManager(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns why the certificate in the handshake of an engine was rejected. */
  Optional<DefraException> rejection(@Nullable SSLEngine engine) {
    return Optional.ofNullable(rejections.get(engine));
  }

  private void check(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
    try {
      check(chain);
    } catch (CertificateException rejected) {
      if (rejected.getCause() instanceof DefraException fault) {
        rejections.put(engine, fault);
      }
      throw rejected;
    }
  }

  private void check(X509Certificate[] chain) throws CertificateException {
    if (chain.length != 1) {
      throw new CertificateException("expected one certificate");
    }
    try {
      PeerCertificate.requireValid(chain[0], clock.instant());
      PeerCertificate.verifiedPeer(chain[0]);
    } catch (DefraException fault) {
      LinkException.find(fault).ifPresent(this::warn);
      throw new CertificateException(fault.getMessage(), fault);
    }
  }

  /** Logs a wrong clock, which nothing else reports if the peer has dialled this host. */
  private synchronized void warn(LinkException wrongClock) {
    Instant now = clock.instant();
    if (now.isAfter(nextWarning)) {
      nextWarning = now.plus(WARNING_PAUSE);
      LOG.atWarn()
          .addKeyValue("Error", wrongClock.getMessage())
          .log("Rejected the certificate of a peer");
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
