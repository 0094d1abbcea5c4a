package io.defradb.client.oneshot;

import io.defradb.client.ClientCertificate;
import io.defradb.client.TrustedCertificates;
import io.defradb.error.DefraException;
import io.defradb.proxy.HttpProxy;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends the HTTP requests of short-lived CLI commands to a node over plain JDK sockets, to avoid
 * the startup time of the JDK's HTTP client. It uses HTTP/1.1 with one socket per request and
 * {@code Connection: close} (RFC 9112). A command ends before the JDK's client would have loaded
 * its classes. Not interruptible.
 */
final class OneShotTransport {
  private static final int HEAD_LINE_MAX = 8192;
  private static final int HEAD_LINES_MAX = 100;

  private final int connectMillisMax;
  private final int silenceMillisMax;
  private final @Nullable Path trusted;
  private final @Nullable Path certificate;

  OneShotTransport(
      Duration connectMax,
      Duration silenceMax,
      @Nullable Path trusted,
      @Nullable Path certificate) {
    this.connectMillisMax = (int) connectMax.toMillis();
    this.silenceMillisMax = (int) silenceMax.toMillis();
    this.trusted = trusted;
    this.certificate = certificate;
  }

  OneShotClient.Opened send(OneShotRequest request) throws IOException {
    Socket socket = connect(request.node());
    try {
      socket.setSoTimeout(silenceMillisMax);
      write(request, socket.getOutputStream());
      return readHead(new BufferedInputStream(socket.getInputStream()), socket);
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private Socket connect(NodeUrl node) throws IOException {
    int port;
    try {
      port = node.portNumber();
    } catch (NumberFormatException tooLarge) {
      throw new IOException("dial tcp: address " + node.port() + ": invalid port", tooLarge);
    }
    String name = node.host().equals("localhost") ? "127.0.0.1" : node.host();
    String host = name.isEmpty() ? "127.0.0.1" : unbracketed(name);
    String place = "dial tcp " + name + ":" + port;
    Socket socket = new Socket();
    String proxyFailure = "";
    try {
      HttpProxy proxy = node.isSecure() ? proxy(host, port) : null;
      if (proxy != null) {
        proxyFailure = tunnel(socket, proxy, node.host() + ":" + port);
      }
      if (proxy == null || !proxyFailure.isEmpty()) {
        socket.close();
        socket = new Socket();
        socket.connect(address(host, port), connectMillisMax);
      }
      String certified = name.isEmpty() ? host : unbracketed(node.host());
      return node.isSecure() ? secured(socket, certified, port) : socket;
    } catch (UnknownHostException e) {
      socket.close();
      throw new IOException(proxyFailure + "dial tcp: lookup " + name + ": no such host", e);
    } catch (ConnectException e) {
      socket.close();
      String reason = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
      throw new IOException(proxyFailure + place + ": connect: " + reason, e);
    } catch (SocketTimeoutException e) {
      socket.close();
      throw new IOException(proxyFailure + place + ": i/o timeout", e);
    } catch (SSLException e) {
      socket.close();
      throw new IOException(reason(e), e);
    } catch (IOException e) {
      socket.close();
      throw proxyFailure.isEmpty() ? e : new IOException(proxyFailure + e.getMessage(), e);
    }
  }

  /** Returns the proxy of the environment for a host. A proxy of another kind is not used. */
  private static @Nullable HttpProxy proxy(String host, int port) {
    try {
      return HttpProxy.of(System.getenv()).filter(it -> it.serves(host, port)).orElse(null);
    } catch (DefraException otherKind) {
      return null;
    }
  }

  /** Opens a tunnel. Returns the beginning of an error message, or an empty string on success. */
  private String tunnel(Socket socket, HttpProxy proxy, String target) {
    try {
      socket.connect(new InetSocketAddress(proxy.host(), proxy.port()), connectMillisMax);
      socket.setSoTimeout(connectMillisMax);
      String login =
          proxy.authorization().map(it -> "Proxy-Authorization: " + it + "\r\n").orElse("");
      String head = "CONNECT %1$s HTTP/1.1\r\nHost: %1$s\r\n%2$s\r\n".formatted(target, login);
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      int status = readHead(socket.getInputStream(), socket).status();
      return status / 100 == 2 ? "" : proxy.refusal(status) + "; then: ";
    } catch (IOException e) {
      return proxy + " is unavailable: " + e.getMessage() + "; then: ";
    }
  }

  /**
   * Returns the address to connect to. A node's own settings may name all addresses, such as {@code
   * 0.0.0.0}. Java would then look up the machine's name, which containers may not know.
   */
  private static InetSocketAddress address(String host, int port) {
    var address = new InetSocketAddress(host, port);
    boolean isWildcard = !address.isUnresolved() && address.getAddress().isAnyLocalAddress();
    return isWildcard ? new InetSocketAddress("127.0.0.1", port) : address;
  }

  private static String unbracketed(String host) {
    return host.replaceAll("^\\[|]$", "");
  }

  private static String reason(SSLException failure) {
    String told = String.valueOf(failure.getMessage());
    if (told.startsWith("Unsupported or unrecognized")) {
      return "http: server gave HTTP response to HTTPS client";
    }
    if (told.contains("valid certification path") || told.contains("trust anchors")) {
      return "tls: failed to verify certificate: x509: certificate signed by unknown authority"
          + " (SSL_CERT_FILE may name one to trust)";
    }
    return "tls: " + told;
  }

  /**
   * Starts TLS on a socket.
   *
   * @param host as given by the user, because the certificate must contain this name
   */
  private Socket secured(Socket plain, String host, int port) throws IOException {
    var socket = (SSLSocket) sockets().createSocket(plain, host, port, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private SSLSocketFactory sockets() throws IOException {
    if (certificate != null) {
      try {
        return ClientCertificate.read(certificate, trusted).getSocketFactory();
      } catch (IllegalArgumentException e) {
        throw new IOException("client certificate: " + e.getMessage(), e);
      }
    }
    if (trusted == null) {
      return (SSLSocketFactory) SSLSocketFactory.getDefault();
    }
    try {
      return TrustedCertificates.read(trusted).getSocketFactory();
    } catch (IllegalArgumentException e) {
      throw new IOException("trusted certificates: " + e.getMessage(), e);
    }
  }

  private static void write(OneShotRequest request, OutputStream socket) throws IOException {
    NodeUrl node = request.node();
    var head = new StringBuilder(256);
    head.append(request.method()).append(' ').append(node.path()).append(request.path());
    head.append(" HTTP/1.1\r\nHost: ").append(node.authority());
    head.append(
        "\r\nUser-Agent: defradb\r\nConnection: close\r\n"); // firewalls block requests without an
    // agent
    request.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
    byte[] body = request.body();
    if (body != null) {
      head.append("Content-Length: ").append(body.length).append("\r\n");
    } else if (!request.method().equals("GET")) {
      head.append("Content-Length: 0\r\n");
    }
    var out = new BufferedOutputStream(socket);
    out.write(head.append("\r\n").toString().getBytes(StandardCharsets.US_ASCII));
    if (body != null) {
      out.write(body);
    }
    out.flush();
  }

  private static OneShotClient.Opened readHead(InputStream in, Socket socket) throws IOException {
    String[] status = line(in).split(" ", 3);
    if (status.length < 2 || !status[0].startsWith("HTTP/1.") || !status[1].matches("\\d{3}")) {
      throw new IOException("malformed HTTP response");
    }
    long length = -1;
    boolean isChunked = false;
    boolean isEventStream = false;
    for (int lines = 0; ; lines++) {
      String line = line(in);
      if (line.isEmpty()) {
        break;
      }
      if (lines == HEAD_LINES_MAX) {
        throw new IOException("malformed HTTP response: too many headers");
      }
      int colon = line.indexOf(':');
      String name = colon < 0 ? "" : line.substring(0, colon).strip().toLowerCase(Locale.ROOT);
      String value = line.substring(colon + 1).strip();
      if (name.equals("content-length") && value.matches("\\d{1,18}")) {
        length = Long.parseLong(value);
      } else if (name.equals("transfer-encoding")) {
        isChunked = value.equalsIgnoreCase("chunked");
      } else if (name.equals("content-type")) {
        isEventStream = value.toLowerCase(Locale.ROOT).startsWith("text/event-stream");
      }
    }
    InputStream body =
        isChunked ? BodyFraming.chunked(in, socket) : BodyFraming.sized(in, length, socket);
    return new OneShotClient.Opened(Integer.parseInt(status[1]), body, isEventStream);
  }

  /** Reads a header line, without its line break. */
  static String line(InputStream in) throws IOException {
    var line = new StringBuilder(64);
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new IOException("EOF");
      }
      if (line.length() == HEAD_LINE_MAX) {
        throw new IOException("malformed HTTP response: header line too long");
      }
      line.append((char) c);
    }
    int end = line.length();
    return end > 0 && line.charAt(end - 1) == '\r' ? line.substring(0, end - 1) : line.toString();
  }
}
