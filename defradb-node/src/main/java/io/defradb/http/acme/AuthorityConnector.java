package io.defradb.http.acme;

import io.defradb.client.TrustedCertificates;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.DefaultConnection;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.provider.GenericAcmeProvider;

/**
 * Connects acme4j to the certificate authority for one attempt. It adds the trusted certificates
 * and a time limit for response bodies, and records the {@code Retry-After} header of errors.
 */
final class AuthorityConnector extends GenericAcmeProvider {
  private static final Duration REQUEST_MAX = Duration.ofSeconds(20);
  private static final Duration RATE_LIMIT_PAUSE = Duration.ofHours(1);
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int FIRST_ERROR_STATUS = 400;

  private final AcmeSettings settings;
  private final InstantSource clock;
  private @Nullable Instant retryAfter;

  AuthorityConnector(AcmeSettings settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
  }

  Session openSession() {
    var session = new Session(settings.directory(), this);
    session.networkSettings().setTimeout(REQUEST_MAX);
    session.setLocale(Locale.ENGLISH);
    return session;
  }

  /** Returns the time until which the authority wants no requests; {@code null} = none. */
  @Nullable Instant retryAfter() {
    return retryAfter;
  }

  @Override
  public HttpClient createHttpClient(NetworkSettings network) {
    var client =
        HttpClient.newBuilder()
            .connectTimeout(REQUEST_MAX)
            .followRedirects(HttpClient.Redirect.NORMAL);
    Path trusted = settings.trusted();
    if (trusted != null) {
      try {
        client.sslContext(TrustedCertificates.read(trusted));
      } catch (IllegalArgumentException unusable) {
        throw new DefraException(
            ErrorCode.INVALID_CONFIG, "cannot use acme-ca-file: " + unusable.getMessage());
      }
    }
    return client.build();
  }

  @Override
  public Connection connect(URI server, NetworkSettings network, HttpClient client) {
    return new DefaultConnection(createHttpConnector(network, client)) {
      @Override
      protected void sendRequest(Session session, URL url, Consumer<HttpRequest.Builder> request)
          throws IOException {
        super.sendRequest(session, url, request);
        var response = Objects.requireNonNull(lastResponse);
        closeLater(response.body());
        if (response.statusCode() == TOO_MANY_REQUESTS) {
          retryAfter = clock.instant().plus(RATE_LIMIT_PAUSE);
        }
        if (response.statusCode() >= FIRST_ERROR_STATUS) {
          getRetryAfter().ifPresent(time -> retryAfter = time);
        }
      }
    };
  }

  /** Limits the time for reading a body, because the client's timeout ends with the headers. */
  private static void closeLater(InputStream body) {
    CompletableFuture.delayedExecutor(REQUEST_MAX.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> {
          try {
            body.close();
          } catch (IOException broken) {
            // The reader of the body reports the failure.
          }
        });
  }
}
