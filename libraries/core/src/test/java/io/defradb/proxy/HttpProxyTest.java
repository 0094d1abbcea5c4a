package io.defradb.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpProxyTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                  | hub.example.org | true
          ''                  | localhost       | false
          ''                  | 127.0.0.5       | false
          ''                  | [::1]           | false
          *                   | hub.example.org | false
          a.test, example.org | HUB.example.org | false
          .example.org        | example.org     | false
          *.example.org       | hub.example.org | false
          example.org         | badexample.org  | true
          example.org:443     | example.org     | false
          example.org:80      | example.org     | true
          10.0.0.0/8          | 10.200.0.1      | false
          10.0.0.0/9          | 10.200.0.1      | true
          10.0.0.1            | 10.0.0.1        | false
          0.1                 | 10.0.0.1        | true
          fd00::/8            | fd12::1         | false
          fd00::/8            | 10.0.0.1        | true
          """)
  void givenNoProxy_thenOnlyOtherHostsUseTheProxy(String noProxy, String host, boolean isServed) {
    assertThat(HttpProxy.parse("proxy:3128", noProxy).serves(host, 443)).isEqualTo(isServed);
  }

  @Test
  void givenALoginWithSpecialCharacters_thenItIsDecodedAndNeverShown() {
    HttpProxy proxy =
        HttpProxy.of(Map.of("https_proxy", "http://CORP%5Cann:p+w@rd:100%@proxy:8080/"))
            .orElseThrow();
    assertThat(proxy)
        .isEqualTo(new HttpProxy("proxy", 8080, "CORP\\ann", "p+w@rd:100%", List.of()));
    assertThat(proxy.refusal(407))
        .isEqualTo("the proxy proxy:8080 rejects the user or the password (status 407)");
    assertThatThrownBy(() -> HttpProxy.parse("socks5://proxy:1080", ""))
        .hasMessageContaining("http://HOST:PORT");
    assertThatThrownBy(() -> HttpProxy.parse("https://ann:secret@proxy", ""))
        .hasMessageNotContaining("secret");
  }
}
