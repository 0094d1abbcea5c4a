package io.defradb.client;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.proxy.HttpProxy;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Creates the JDK's HTTP client for one server, and lets its requests pass a proxy. */
final class ProxiedClient {
  private static final int NEEDS_LOGIN = 407;

  final HttpClient http;
  private final @Nullable HttpProxy proxy;

  /** Only an https server is reached through the proxy, which then sees no request. */
  ProxiedClient(
      URI server, Duration connectTimeout, @Nullable SSLContext tls, @Nullable HttpProxy proxy) {
    boolean isProxied =
        proxy != null
            && "https".equalsIgnoreCase(server.getScheme())
            && proxy.serves(
                String.valueOf(server.getHost()), server.getPort() < 0 ? 443 : server.getPort());
    this.proxy = isProxied ? proxy : null;
    var builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(connectTimeout);
    if (this.proxy != null) {
      builder.proxy(
          ProxySelector.of(
              InetSocketAddress.createUnresolved(this.proxy.host(), this.proxy.port())));
    }
    this.http = (tls == null ? builder : builder.sslContext(tls)).build();
  }

  /** Begins a request. The JDK sends the proxy's login to the proxy only. */
  HttpRequest.Builder request(URI uri) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri);
    Optional.ofNullable(proxy)
        .flatMap(HttpProxy::authorization)
        .ifPresent(login -> request.header("Proxy-Authorization", login));
    return request;
  }

  /** Returns a response, or throws UNAVAILABLE if it is the proxy's demand for a login. */
  <T> HttpResponse<T> checked(HttpResponse<T> response) {
    if (proxy != null && response.statusCode() == NEEDS_LOGIN) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          proxy.refusal(NEEDS_LOGIN)
              + ". Java sends a password only if it runs with -Djdk.http.auth.tunneling.disabledSchemes=");
    }
    return response;
  }

  /** Returns a phrase for the error of a request; empty without a proxy. */
  String route() {
    return proxy == null ? "" : " through " + proxy;
  }
}
