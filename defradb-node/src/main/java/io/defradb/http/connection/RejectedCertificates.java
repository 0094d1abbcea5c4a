package io.defradb.http.connection;

import io.defradb.http.Auditor;
import io.defradb.http.RequestSummary;
import io.defradb.http.Response;
import io.defradb.http.dispatch.ServerContext;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;

/** Records the client certificates that fail in the TLS handshake, before there is a request. */
final class RejectedCertificates {
  private static final int CAUSES_MAX = 8;

  private RejectedCertificates() {}

  /** Writes a failed login to the audit log if the event of a channel reports one. */
  static void audit(Object event, Channel channel, ServerContext server) {
    if (event instanceof SslHandshakeCompletionEvent handshake
        && channel.remoteAddress() instanceof InetSocketAddress client
        && Stream.iterate(handshake.cause(), Objects::nonNull, Throwable::getCause)
            .limit(CAUSES_MAX)
            .anyMatch(CertificateException.class::isInstance)) {
      var summary = new RequestSummary("TLS", null, Map.of(), client.getAddress(), 0);
      try {
        server
            .workers()
            .execute(() -> {
              Auditor.Entry entry = server.served().get().httpApi().auditor().begin(summary);
              entry.noteFailedLogin(
                  "the client certificate is expired, or not of a trusted authority");
              entry.end(new Response.Empty(403));
            });
      } catch (RejectedExecutionException overloaded) {
        // The audit log limits the lines of rejections anyway.
      }
    }
  }
}
