package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.http.login.LoginSettings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExposureCheckTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, false, false, false, false, false, ''",
    "::1, false, false, false, true, false, ''",
    "::1, false, false, true, false, false, --node-acp-enable",
    "0.0.0.0, false, false, false, false, true, --tls",
    "::, true, false, false, false, true, ''",
    "192.168.1.7, true, false, false, true, false, --allow-anonymous",
    "192.168.1.7, true, true, true, true, true, ''"
  })
  void givenWhereANodeListens_thenItSaysWhatIsOpenAndHowToCloseIt(
      String host,
      boolean isSecure,
      boolean hasOwner,
      boolean isRequired,
      boolean allowsAnonymous,
      boolean needsKey,
      String flags) {
    var logins =
        new LoginSettings(isRequired, Duration.ZERO, null, null, List.of(), allowsAnonymous, null);
    var check = new ExposureCheck(new InetSocketAddress(host, 9181), isSecure, hasOwner, logins);

    String warnings = String.join(" ", check.warnings());

    assertThat(check.needsAdministratorKey()).isEqualTo(needsKey);
    for (String flag : List.of("--node-acp-enable", "--allow-anonymous", "--tls")) {
      assertThat(warnings.contains(flag)).as(flag).isEqualTo(flags.contains(flag));
    }
  }
}
