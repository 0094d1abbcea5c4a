package io.defradb.libp2p.security.tls;

import io.defradb.crypto.Signer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.Security;
import io.defradb.libp2p.transport.Pipe;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Secures libp2p connections with the {@code /tls/1.0.0} protocol: TLS 1.3 only, with certificates
 * on both sides. Thread-safe.
 *
 * <p>The certificate and context are created at the first handshake. In a new process that takes
 * half a second, because the JDK's elliptic curve code is slow until it is compiled. Therefore a
 * node performs a warm-up handshake after its start and uses Noise until then, whose curves are
 * already compiled because the node's own keys use them.
 */
public final class TlsSecurity implements Security {
  private static final String NO_MUXER = "libp2p";

  private final Signer identity;
  private final SecureRandom random;
  private final InstantSource clock;
  private @Nullable TlsCredentials credentials;
  private @Nullable SSLContext context;
  private volatile boolean isReady;

  public TlsSecurity(Signer identity, SecureRandom random, InstantSource clock) {
    this.identity = identity;
    this.random = random;
    this.clock = clock;
  }

  /** Returns the same protocol for a host with another key. */
  public TlsSecurity withIdentity(Signer other) {
    return new TlsSecurity(other, random, clock);
  }

  @Override
  public String protocol() {
    return "/tls/1.0.0";
  }

  @Override
  public CompletionStage<Secured> secure(
      Pipe pipe, boolean isDialer, @Nullable PeerId expected, List<String> muxers) {
    return new TlsPipe(pipe, engine(isDialer, muxers), expected, muxers).start();
  }

  /** Returns true after {@link #rehearse}. */
  @Override
  public boolean isReady() {
    return isReady;
  }

  /** Performs an in-memory handshake, so that the first real one is fast. */
  public void rehearse() {
    HandshakeWarmUp.run(engine(true, List.of()), engine(false, List.of()));
    isReady = true;
  }

  private SSLEngine engine(boolean isDialer, List<String> muxers) {
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(isDialer);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3"});
    parameters.setNeedClientAuth(true);
    parameters.setEndpointIdentificationAlgorithm(null);
    List<String> names = new ArrayList<>(muxers);
    names.add(NO_MUXER);
    parameters.setApplicationProtocols(names.toArray(String[]::new));
    engine.setSSLParameters(parameters);
    return engine;
  }

  /**
   * Returns the certificate and checks that this protocol uses. The first call creates them, which
   * takes half a second in a new process.
   */
  public synchronized TlsCredentials credentials() {
    if (credentials == null) {
      PeerCertificate own = PeerCertificate.make(identity, random, clock.instant());
      credentials = new TlsCredentials(new PeerKeyManager(own), new PeerTrustManager(clock));
    }
    return credentials;
  }

  private synchronized SSLContext context() {
    if (context == null) {
      try {
        TlsCredentials own = credentials();
        SSLContext made = SSLContext.getInstance("TLSv1.3");
        made.init(new KeyManager[] {own.keys()}, new TrustManager[] {own.trust()}, random);
        context = made;
      } catch (GeneralSecurityException e) {
        throw new DefraException(ErrorCode.INTERNAL, "TLS is not available", e);
      }
    }
    return context;
  }
}
