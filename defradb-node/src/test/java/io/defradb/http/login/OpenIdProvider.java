package io.defradb.http.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import io.defradb.client.OidcClient;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.OAuth2Config;
import no.nav.security.mock.oauth2.token.DefaultOAuth2TokenCallback;
import no.nav.security.mock.oauth2.token.KeyProvider;
import no.nav.security.mock.oauth2.token.OAuth2TokenProvider;

/** An OpenID provider on loopback, with discovery, signing keys and a token endpoint. */
public final class OpenIdProvider implements AutoCloseable {
  public static final String AUDIENCE = "defradb";
  private static final String REALM = "company";

  private static final JWK FIRST_KEY = newKey();

  private final MockOAuth2Server server;
  private final int port;
  private volatile JWK key = FIRST_KEY;
  private volatile boolean isAvailable = true;

  public OpenIdProvider() {

    var keys =
        new KeyProvider() {
          @Override
          public JWK signingKey(String realm) {
            if (!isAvailable) {
              throw new IllegalStateException("the provider has an outage");
            }
            return key;
          }
        };
    server =
        new MockOAuth2Server(
            new OAuth2Config(false, null, null, false, new OAuth2TokenProvider(keys)));
    server.start(InetAddress.getLoopbackAddress(), 0);
    port = server.baseUrl().port();
    warmUp();
  }

  /** On a loaded machine, the first responses take longer than the clients under test wait. */
  private void warmUp() {
    var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    var token =
        HttpRequest.newBuilder(URI.create(issuer() + "/token"))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    "grant_type=client_credentials&client_id=a&client_secret=b&scope=api"));
    for (HttpRequest.Builder request :
        List.of(
            token,
            HttpRequest.newBuilder(URI.create(issuer() + "/.well-known/openid-configuration")),
            HttpRequest.newBuilder(URI.create(issuer() + "/jwks")))) {
      assertThat(
              http.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding())
                  .join()
                  .statusCode())
          .isEqualTo(200);
    }
  }

  /** Begins or ends an outage, during which requests for keys and tokens fail. */
  public void setAvailable(boolean newState) {
    isAvailable = newState;
  }

  private static JWK newKey() {
    try {
      return new RSAKeyGenerator(2048)
          .keyUse(KeyUse.SIGNATURE)
          .keyIDFromThumbprint(true)
          .generate();
    } catch (JOSEException failure) {
      throw new IllegalStateException(failure);
    }
  }

  /** Replaces the signing key, and withdraws the former one. */
  public void rotate() {
    key = newKey();
  }

  public String issuer() {
    return "http://127.0.0.1:" + port + "/" + REALM;
  }

  public OidcSettings settings() {
    return new OidcSettings(issuer(), AUDIENCE, "sub", "realm_access.roles", null);
  }

  /** Returns an access token for ten minutes. */
  public String token(String user, String... roles) {
    return token(user, AUDIENCE, Map.of("realm_access", Map.of("roles", List.of(roles))), 600);
  }

  /** Fetches an access token from the token endpoint. */
  public String token(String user, String audience, Map<String, Object> claims, long seconds) {
    expect(user, audience, claims, seconds);
    return client().tokens(null, InstantSource.system()).get();
  }

  /** Sets the content of the next token. */
  void expect(String user, String audience, Map<String, Object> claims, long seconds) {
    var content = new HashMap<>(claims);
    content.put("sub", user);
    server.enqueueCallback(
        new DefaultOAuth2TokenCallback(REALM, user, "at+jwt", List.of(audience), content, seconds));
  }

  OidcClient client() {
    return new OidcClient(URI.create(issuer() + "/token"), "program", "a secret", "api", "");
  }

  @Override
  public void close() {
    server.shutdown();
  }
}
