package io.defradb.backup.s3;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.Response;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import com.github.davidmoten.aws.lw.client.xml.XmlParseException;
import io.defradb.client.TrustedCertificates;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.retry.Backoff;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sends signed requests to an S3 bucket, and repeats them after a failure. It contacts only the
 * endpoint, and takes credentials only from variables. For one thread.
 */
final class Bucket {
  /**
   * The pauses between these attempts add up to 32 seconds. A node waits 60 seconds for its reader.
   */
  private static final int ATTEMPTS = 8;

  /** An endpoint that has never responded is more likely wrong than unavailable. */
  private static final int FIRST_ATTEMPTS = 4;

  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofMillis(250), Duration.ofSeconds(16));
  private static final Set<Integer> TEMPORARY = Set.of(408, 429, 500, 502, 503, 504);

  private final String address;
  private final Client client;
  private boolean hasResponded;

  /** Creates a bucket without contacting it. {@code address} names it in errors. */
  Bucket(String name, String address, Function<String, Optional<String>> variables) {
    this.address = address;
    String region =
        variables.apply("AWS_REGION").or(() -> variables.apply("AWS_DEFAULT_REGION")).orElse("");
    String endpoint =
        variables
            .apply("AWS_ENDPOINT_URL_S3")
            .or(() -> variables.apply("AWS_ENDPOINT_URL"))
            .orElse("");
    String bucketUrl = bucketUrl(name, endpoint, region);
    this.client =
        Client.s3()
            .region(region.isEmpty() ? "us-east-1" : region)
            .credentials(credentials(variables))
            .baseUrlFactory((service, _) -> bucketUrl)
            .connectTimeout(10, TimeUnit.SECONDS)
            .readTimeout(60, TimeUnit.SECONDS)
            .httpClient(
                new BufferedTransport(
                    variables.apply("AWS_CA_BUNDLE").map(Bucket::trusting).orElse(null)))
            .retryMaxAttempts(1)
            .retryCondition(response -> false)
            .build();
  }

  private static String bucketUrl(String bucket, String endpoint, String region) {
    if (!endpoint.isEmpty()) {
      if (!endpoint.matches("https?://[^/@\\s]+/?")) {
        throw invalid("AWS_ENDPOINT_URL must be http://HOST:PORT or https://HOST:PORT");
      }
      // The signature covers the Host header, which has no default port.
      return endpoint
              .replaceFirst("/$", "")
              .replaceFirst("^(https://.*):443$|^(http://.*):80$", "$1$2")
          + "/"
          + bucket
          + "/";
    }
    if (!region.matches("[a-z0-9-]+")) {
      throw invalid("an S3 target needs AWS_REGION, or AWS_ENDPOINT_URL for another service");
    }
    String host = "s3." + region + ".amazonaws.com/";
    // The certificate does not cover the host name of a bucket with dots.
    return bucket.contains(".")
        ? "https://" + host + bucket + "/"
        : "https://" + bucket + "." + host;
  }

  private static Credentials credentials(Function<String, Optional<String>> variables) {
    String id = variables.apply("AWS_ACCESS_KEY_ID").orElse("");
    String secret = variables.apply("AWS_SECRET_ACCESS_KEY").orElse("");
    if (id.isEmpty() || secret.isEmpty()) {
      throw invalid("an S3 target needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    }
    return variables
        .apply("AWS_SESSION_TOKEN")
        .map(token -> Credentials.of(id, secret, token))
        .orElseGet(() -> Credentials.of(id, secret));
  }

  private static DefraException invalid(String text) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, text);
  }

  private static SSLSocketFactory trusting(String file) {
    try {
      return TrustedCertificates.read(Path.of(file)).getSocketFactory();
    } catch (IllegalArgumentException unusable) {
      throw invalid("cannot use AWS_CA_BUNDLE: " + unusable.getMessage());
    }
  }

  /** Sends a request until its response is final, whatever the status is. */
  Response send(Function<Client, Request> request) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        Response response = request.apply(client).response();
        hasResponded = true;
        boolean isTemporary =
            TEMPORARY.contains(response.statusCode())
                || (response.statusCode() == 400
                    && response.contentUtf8().contains("RequestTimeout"));
        if (!isTemporary || attempt == ATTEMPTS) {
          return response;
        }
      } catch (RuntimeException failure) {
        if (attempt >= (hasResponded ? ATTEMPTS : FIRST_ATTEMPTS)) {
          throw unreachable(failure);
        }
      }
      try {
        Thread.sleep(BACKOFF.step(attempt - 1));
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException(address);
      }
    }
  }

  private IOException unreachable(RuntimeException failure) {
    Throwable cause = failure;
    boolean isUntrusted = false;
    while (cause.getCause() != null) {
      cause = cause.getCause();
      isUntrusted |= cause instanceof CertificateException;
    }
    return new IOException(
        address
            + " is unreachable: "
            + cause
            + (isUntrusted
                ? ". Name the PEM file of its certificate authority in AWS_CA_BUNDLE"
                : ""),
        failure);
  }

  /**
   * Returns a successful response, and throws the error of any other. {@code name} is its subject.
   */
  Response require(String name, Response response) throws IOException {
    if (response.isOk()) {
      return response;
    }
    XmlElement error = parse(response);
    String code = field(error, "Code");
    if (code.equals("NoSuchKey")) {
      throw new NoSuchFileException(name);
    }
    throw new IOException(
        "%s: %s: status %s %s: %s"
            .formatted(
                address,
                name,
                response.statusCode(),
                code,
                code.equals("InvalidObjectState")
                    ? "the object is archived: thaw the folder chunks first"
                    : field(error, "Message")));
  }

  XmlElement parse(Response response) throws IOException {
    try {
      return XmlElement.parse(response.contentUtf8());
    } catch (XmlParseException e) {
      throw new IOException(
          address + ": status " + response.statusCode() + ", and not a response of S3", e);
    }
  }

  /** Returns the text at a path of names; empty if it is missing. */
  static String field(XmlElement element, String... path) {
    Optional<XmlElement> found = Optional.of(element);
    for (String name : path) {
      found = found.flatMap(it -> it.childrenWithName(name).stream().findFirst());
    }
    return found.map(XmlElement::content).orElse("");
  }
}
