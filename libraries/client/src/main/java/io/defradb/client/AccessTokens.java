package io.defradb.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.proxy.HttpProxy;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the access tokens of an OIDC client. A token is renewed after half of its lifetime, and
 * used to its end while the provider is unavailable. Safe for use by many threads.
 */
final class AccessTokens implements Supplier<String> {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY = Duration.ofSeconds(15);
  private static final long LIFETIME_SECONDS_DEFAULT = 60;
  private static final long LIFETIME_SECONDS_MAX = 86_400;

  private final OidcClient client;
  private final ProxiedClient provider;
  private final InstantSource clock;
  private String token = "";
  private Instant renewal = Instant.MIN;
  private Instant expiry = Instant.MIN;

  AccessTokens(
      OidcClient client, @Nullable SSLContext tls, @Nullable HttpProxy proxy, InstantSource clock) {
    this.client = client;
    this.clock = clock;
    this.provider = new ProxiedClient(client.tokenUrl(), TIMEOUT, tls, proxy);
  }

  /** Throws FORBIDDEN if the provider rejects the client, and UNAVAILABLE for other failures. */
  @Override
  public synchronized String get() {
    Instant now = clock.instant();
    if (now.isBefore(renewal) && now.isBefore(expiry)) {
      return token;
    }
    try {
      JsonNode response = fetch();
      long seconds =
          Math.min(
              response.path("expires_in").asLong(LIFETIME_SECONDS_DEFAULT), LIFETIME_SECONDS_MAX);
      token = response.path("access_token").asText();
      renewal = now.plusSeconds(seconds / 2);
      expiry = now.plusSeconds(seconds * 9 / 10); // the last request must still arrive in time
    } catch (DefraException failure) {
      if (!clock.instant().isBefore(expiry)) {
        throw failure;
      }
      renewal = clock.instant().plus(RETRY);
    }
    return token;
  }

  private JsonNode fetch() {
    String login = encode(client.id()) + ":" + encode(client.secret());
    String form =
        "grant_type=client_credentials"
            + (client.scope().isEmpty() ? "" : "&scope=" + encode(client.scope()))
            + (client.audience().isEmpty() ? "" : "&audience=" + encode(client.audience()));
    HttpRequest request =
        provider
            .request(client.tokenUrl())
            .header(
                "Authorization",
                "Basic "
                    + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(form))
            .build();
    var pending = provider.http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray());
    try {
      return parse(provider.checked(pending.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)));
    } catch (ExecutionException | TimeoutException failure) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          "the OpenID provider is unavailable" + provider.route() + ": " + client.tokenUrl(),
          failure);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new DefraException(ErrorCode.UNAVAILABLE, "the request was interrupted", stopped);
    } finally {
      pending.cancel(true);
    }
  }

  private static JsonNode parse(HttpResponse<byte[]> response) {
    int status = response.statusCode();
    JsonNode body;
    try {
      body = new ObjectMapper().readTree(response.body());
    } catch (IOException notJson) { // its message would quote the body, which may be a token
      body = MissingNode.getInstance();
    }
    if (status == 200 && body.path("access_token").asText().matches("[!-~]+")) {
      return body;
    }
    boolean isRejected = status == 400 || status == 401 || status == 403;
    throw new DefraException(
        isRejected ? ErrorCode.FORBIDDEN : ErrorCode.UNAVAILABLE,
        "the OpenID provider has issued no access token",
        "Status",
        status,
        "Error",
        body.path("error").asText());
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
