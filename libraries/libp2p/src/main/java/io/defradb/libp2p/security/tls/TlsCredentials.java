package io.defradb.libp2p.security.tls;

import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.LinkException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS key manager and trust manager of a libp2p host, for transports that run their own TLS
 * handshake, such as QUIC. Thread-safe.
 *
 * @param trust accepts the certificate of every peer; {@link #peer} identifies its owner
 */
public record TlsCredentials(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {
  /**
   * Returns the peer at the other end of a completed handshake. Throws {@code PEER_FAULT} if it is
   * not the expected one, {@code null} = any.
   */
  public static PeerId peer(SSLSession session, @Nullable PeerId expected)
      throws SSLPeerUnverifiedException {
    PeerId peer = PeerCertificate.verifiedPeer((X509Certificate) session.getPeerCertificates()[0]);
    if (expected != null && !expected.equals(peer)) {
      throw LinkException.otherPeer(expected, peer);
    }
    return peer;
  }

  /** Returns why a handshake rejected the peer's certificate, which native TLS does not report. */
  public Optional<DefraException> rejection(@Nullable SSLEngine engine) {
    return trust instanceof PeerTrustManager own ? own.rejection(engine) : Optional.empty();
  }
}
