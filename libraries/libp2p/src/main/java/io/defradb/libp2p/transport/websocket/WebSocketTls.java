package io.defradb.libp2p.transport.websocket;

import io.defradb.api.PublicApi;
import java.security.NoSuchAlgorithmException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * The client and server TLS configuration of libp2p's secure WebSocket ({@code wss}) transport. Its
 * certificates let browsers and proxies connect; the peers authenticate each other by their peer
 * IDs in addition.
 *
 * @param client returns the context whose authorities verify the servers that are dialled; may
 *     block, for example to read a file
 * @param server creates the engine of an inbound connection, with the host's certificate; {@code
 *     null} = the host cannot listen with TLS
 */
@PublicApi
public record WebSocketTls(Supplier<SSLContext> client, @Nullable Supplier<SSLEngine> server) {
  /** Trusts the authorities of the Java platform, and has no certificate to listen with. */
  public static final WebSocketTls DEFAULT = new WebSocketTls(WebSocketTls::platform, null);

  /** Returns the certificates of a context that has both authorities and a certificate. */
  public static WebSocketTls of(SSLContext context) {
    return new WebSocketTls(
        () -> context,
        () -> {
          SSLEngine engine = context.createSSLEngine();
          engine.setUseClientMode(false);
          return engine;
        });
  }

  private static SSLContext platform() {
    try {
      return SSLContext.getDefault();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this platform has no TLS", e);
    }
  }
}
