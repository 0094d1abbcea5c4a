package io.defradb.backup.s3;

import com.github.davidmoten.aws.lw.client.HttpClient;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URL;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests of the S3 library. It reads each response completely, so that a broken
 * connection is a failure that can be retried.
 *
 * @param tls {@code null} = trust the certificates of the platform
 */
record BufferedTransport(@Nullable SSLSocketFactory tls) implements HttpClient {
  private static final int BYTES_MAX = 64 << 20;

  @Override
  public ResponseInputStream request(
      URL url,
      String method,
      Map<String, String> headers,
      byte @Nullable [] body,
      int connectMillis,
      int readMillis)
      throws IOException {
    var connection = (HttpURLConnection) url.openConnection();
    if (tls != null && connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(tls);
    }
    connection.setRequestMethod(method);
    headers.forEach(connection::setRequestProperty);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(connectMillis);
    connection.setReadTimeout(readMillis);
    if (body != null) {
      connection.setDoOutput(true);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body);
      }
    }
    int status = connection.getResponseCode();
    try (InputStream in =
        status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      byte[] content = in == null ? new byte[0] : in.readNBytes(BYTES_MAX);
      if (status < 0 || (status != 204 && content.length < connection.getContentLengthLong())) {
        throw new EOFException("the response is incomplete");
      }
      return new ResponseInputStream(
          () -> {},
          status,
          Map.of("Content-Length", List.of(Integer.toString(content.length))),
          new ByteArrayInputStream(content));
    }
  }
}
