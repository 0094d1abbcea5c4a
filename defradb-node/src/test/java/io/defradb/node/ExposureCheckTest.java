package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExposureCheckTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, false, false, false, ''",
    "::1, false, false, false, ''",
    "0.0.0.0, false, false, false, --node-acp-enable --document-acp-type --tls",
    "::, true, false, false, --node-acp-enable --document-acp-type",
    "192.168.1.7, false, true, true, --tls",
    "192.168.1.7, true, true, true, ''"
  })
  void givenWhereANodeListens_thenItSaysWhatIsOpenAndHowToCloseIt(
      String host, boolean isSecure, boolean isNodeGuarded, boolean isGuarded, String flags) {
    var exposureCheck =
        new ExposureCheck(
            new InetSocketAddress(host, 9181), isSecure, isNodeGuarded, isGuarded, false);
    String warnings = String.join(" ", exposureCheck.warnings());
    for (String flag : new String[] {"--node-acp-enable", "--document-acp-type", "--tls"}) {
      assertThat(warnings.contains(flag)).as(flag).isEqualTo(flags.contains(flag));
    }
  }

  @Test
  void givenAnOpenAddress_thenOnlyARequiredLoginWithNodeAccessControlEndsTheWarnings() {
    var address = new InetSocketAddress("0.0.0.0", 9181);

    assertThat(new ExposureCheck(address, true, true, true, false).warnings())
        .singleElement()
        .asString()
        .contains("--require-auth");
    assertThat(new ExposureCheck(address, true, true, false, true).warnings()).isEmpty();
  }

  @Test
  void givenARequiredLoginWithoutNodeAccessControl_thenOnlyALoopbackAddressIsAccepted() {
    var open = new ExposureCheck(new InetSocketAddress("0.0.0.0", 9181), true, false, true, true);
    var local = new ExposureCheck(new InetSocketAddress("::1", 9181), true, false, true, true);

    assertThatThrownBy(open::requireEffectiveLogins).hasMessageContaining("--node-acp-enable");
    local.requireEffectiveLogins();
    assertThat(local.warnings()).singleElement().asString().contains("--node-acp-enable");
  }
}
