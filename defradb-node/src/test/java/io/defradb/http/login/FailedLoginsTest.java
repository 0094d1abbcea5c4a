package io.defradb.http.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.http.LoginException;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Limits wrong credentials by address. The addresses are only keys; nothing connects to them. */
class FailedLoginsTest {
  private static final Login LOGIN =
      new Login(new Principal("did:apikey:a"), "api-key", Set.of(), null, null);
  private static final String KNOWN = "defra_0000000000000001_secret";
  private static final String OTHER = "defra_0000000000000002_secret";

  private Instant now = Instant.parse("2026-01-02T03:04:05Z");
  private final FailedLogins failures = new FailedLogins(() -> now);

  private Login succeed(String address, String token) throws Exception {
    return failures.check(InetAddress.getByName(address), token, () -> LOGIN);
  }

  private void failTwentyTimes(String address, String token) {
    for (int i = 0; i < 20; i++) {
      assertThatThrownBy(
              () ->
                  failures.check(
                      InetAddress.getByName(address),
                      token,
                      () -> {
                        throw Login.wrong();
                      }))
          .hasMessage("wrong credentials");
    }
  }

  @Test
  void givenTwentyFailures_thenOnlyNewCallersOfThatAddressWaitForAMinute() throws Exception {
    succeed("127.0.0.1", KNOWN);

    failTwentyTimes("127.0.0.1", "guess");

    assertThatThrownBy(() -> succeed("127.0.0.1", OTHER)).isInstanceOf(LoginException.class);
    assertThat(succeed("127.0.0.1", KNOWN)).isEqualTo(LOGIN);
    assertThat(succeed("127.0.0.2", OTHER)).isEqualTo(LOGIN);
    now = now.plusSeconds(60);
    assertThat(succeed("127.0.0.1", OTHER)).isEqualTo(LOGIN);
  }

  @Test
  void givenAKnownCaller_thenGuessesInItsNameAreLimitedToo() throws Exception {
    succeed("127.0.0.1", KNOWN);

    failTwentyTimes("127.0.0.1", KNOWN);

    assertThatThrownBy(() -> succeed("127.0.0.1", KNOWN)).isInstanceOf(LoginException.class);
  }

  @Test
  void givenAddressesOfOneIpv6Network_thenTheyShareTheLimit() {
    failTwentyTimes("2001:db8::1", "guess");

    assertThatThrownBy(() -> succeed("2001:db8::2", OTHER)).isInstanceOf(LoginException.class);
  }
}
