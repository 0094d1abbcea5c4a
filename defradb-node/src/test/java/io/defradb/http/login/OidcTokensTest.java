package io.defradb.http.login;

import static io.defradb.http.login.OpenIdProvider.AUDIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies the tokens of a provider on loopback that rotates its key and has outages. */
@Tag("slow")
class OidcTokensTest {
  private static final Duration CACHED = Duration.ofMillis(100);
  private static final Duration WAIT = Duration.ofMinutes(1);

  private final OpenIdProvider provider = new OpenIdProvider();
  private final OidcTokens tokens =
      new OidcTokens(provider.settings(), Duration.ofHours(1), Duration.ofMillis(1));

  @AfterEach
  void stop() {
    provider.close();
  }

  private String user(OidcTokens verifier, String token) {
    return verifier.verify(token, Instant.now()).principal().did();
  }

  private static void assertFails(ThrowingCallable call, ErrorCode code) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            DefraException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }

  @Test
  void givenAToken_thenItNamesThePrincipalAndItsRoles() {
    Login login = tokens.verify(provider.token("ann", "clerk", "auditor"), Instant.now());

    assertThat(login.principal().did()).isEqualTo("did:oidc:ann");
    assertThat(login.roles()).containsExactlyInAnyOrder("clerk", "auditor");
  }

  @Test
  void givenATokenThatIsNotForThisNodeOrTime_thenTheErrorNamesTheCause() {
    String token = provider.token("ann");

    assertThatThrownBy(() -> user(tokens, provider.token("ann", "mail", Map.of(), 600)))
        .hasMessageContaining("audience is not defradb");
    assertThatThrownBy(() -> tokens.verify(token, Instant.now().plusSeconds(601)))
        .hasMessageContaining("expired");
    assertThatThrownBy(() -> tokens.verify(token, Instant.now().minusSeconds(3600)))
        .hasMessageContaining("not yet valid");
  }

  @Test
  void givenClaimsThatTheProviderHasNotSigned_thenTheyAreRejected() {
    String[] ann = provider.token("ann").split("\\.", -1);
    String[] bob = provider.token("bob").split("\\.", -1);
    String unsigned = "eyJhbGciOiJub25lIn0." + ann[1] + ".";

    assertFails(() -> user(tokens, ann[0] + "." + bob[1] + "." + ann[2]), ErrorCode.FORBIDDEN);
    assertThat(tokens.verify(unsigned, Instant.now())).isNull();
    try (var other = new OpenIdProvider()) {
      assertThat(tokens.verify(other.token("ann"), Instant.now())).isNull();
    }
  }

  @Test
  void givenOtherClaimsForNameAndRoles_thenAnEmailMustBeVerified() {
    var byEmail =
        new OidcTokens(new OidcSettings(provider.issuer(), AUDIENCE, "email", "scope", null));
    String verified =
        provider.token(
            "7",
            AUDIENCE,
            Map.of("email", "ann@example.org", "email_verified", true, "scope", "a b"),
            600);
    String claimed = provider.token("8", AUDIENCE, Map.of("email", "ann@example.org"), 600);

    assertThat(user(byEmail, verified)).isEqualTo("did:oidc:ann@example.org");
    assertThat(byEmail.verify(verified, Instant.now()).roles()).containsExactlyInAnyOrder("a", "b");
    assertThatThrownBy(() -> user(byEmail, claimed)).hasMessageContaining("not verified");
  }

  @Test
  void givenARotatedKey_thenItsFirstTokenPassesAndTheWithdrawnKeyDoesNot() {
    String before = provider.token("ann");
    user(tokens, before);

    provider.rotate();

    assertThat(user(tokens, provider.token("bob"))).isEqualTo("did:oidc:bob");
    await()
        .atMost(WAIT)
        .untilAsserted(() -> assertFails(() -> user(tokens, before), ErrorCode.FORBIDDEN));
  }

  @Test
  void givenAWithdrawnKeyAndNoNewToken_thenItIsRejectedWhenTheCacheExpires() {
    var brief = new OidcTokens(provider.settings(), CACHED, Duration.ofMillis(1));
    String before = provider.token("ann");
    user(brief, before);

    provider.rotate();

    await()
        .atMost(WAIT)
        .untilAsserted(() -> assertFails(() -> user(brief, before), ErrorCode.FORBIDDEN));
  }

  @Test
  void givenAnOutage_thenKnownKeysOutlastTheCacheAndANewKeyWaitsForTheProvider() {
    var brief = new OidcTokens(provider.settings(), CACHED, Duration.ofMillis(1));
    String known = provider.token("ann");
    user(brief, known);
    provider.rotate();
    String unknown = provider.token("bob");

    provider.setAvailable(false);

    Instant end = Instant.now().plus(CACHED.multipliedBy(3));
    await()
        .atMost(WAIT)
        .until(() -> user(brief, known).equals("did:oidc:ann") && Instant.now().isAfter(end));
    assertFails(() -> user(brief, unknown), ErrorCode.BUSY);
    assertFails(() -> user(tokens, unknown), ErrorCode.BUSY);

    provider.setAvailable(true);

    for (OidcTokens verifier : List.of(brief, tokens)) {
      await()
          .atMost(WAIT)
          .ignoreExceptions()
          .until(() -> user(verifier, unknown).equals("did:oidc:bob"));
    }
  }

  @Test
  void givenAClient_thenItRenewsItsTokenAndUsesItToTheEndDuringAnOutage() {
    Instant start = Instant.now();
    Instant[] now = {start};
    Supplier<String> client = provider.client().tokens(null, () -> now[0]);
    provider.expect("ann", AUDIENCE, Map.of(), 1000);
    String first = client.get();

    now[0] = start.plusSeconds(400);
    assertThat(client.get()).isEqualTo(first);
    now[0] = start.plusSeconds(600);
    provider.expect("ann", AUDIENCE, Map.of(), 1000);
    String second = client.get();
    assertThat(second).isNotEqualTo(first);

    provider.close();
    now[0] = start.plusSeconds(1300);
    assertThat(client.get()).isEqualTo(second);
    now[0] = start.plusSeconds(1700);
    assertFails(client::get, ErrorCode.UNAVAILABLE);
  }

  @Test
  void givenSettingsThatWouldAcceptForeignTokens_thenTheyAreRejected() {
    assertThatThrownBy(
            () -> new OidcSettings("http://login.example", AUDIENCE, "sub", "roles", null))
        .hasMessageContaining("https");
    assertThatThrownBy(() -> new OidcSettings(provider.issuer(), "", "sub", "roles", null))
        .hasMessageContaining("oidc-audience");
  }
}
