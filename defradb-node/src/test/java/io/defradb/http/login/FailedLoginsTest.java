package io.defradb.http.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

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

  private Instant now = Instant.parse("2026-01-02T03:04:05Z");
  private final FailedLogins failures = new FailedLogins(() -> now);

  private Throwable fail(String address) {
    return catchThrowable(() ->
        failures.check(
            InetAddress.getByName(address),
            () -> {
              throw Login.wrong();
            }));
  }

  private void failTwentyTimes(String address) {
    for (int i = 0; i < 20; i++) {
      assertThat(fail(address)).hasMessage("wrong credentials");
    }
  }

  @Test
  void givenTwentyFailures_thenOnlyWrongCredentialsOfThatAddressAreToldToWait() throws Exception {
    failTwentyTimes("127.0.0.1");

    assertThat(fail("127.0.0.1")).isInstanceOf(LoginException.class);
    assertThat(failures.check(InetAddress.getByName("127.0.0.1"), () -> LOGIN)).isEqualTo(LOGIN);
    assertThat(fail("127.0.0.2")).hasMessage("wrong credentials");
    now = now.plusSeconds(60);
    assertThat(fail("127.0.0.1")).hasMessage("wrong credentials");
  }

  @Test
  void givenAddressesOfOneIpv6Network_thenTheyShareTheLimit() {
    failTwentyTimes("2001:db8::1");

    assertThat(fail("2001:db8::2")).isInstanceOf(LoginException.class);
  }
}
