package io.defradb.cli.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.Security;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ProviderOrderTest {
  private final List<String> before = order();

  private static List<String> order() {
    return IntStream.rangeClosed(1, 5)
        .mapToObj(place -> Security.getProperty("security.provider." + place))
        .toList();
  }

  private static void setOrder(List<String> providers) {
    for (int i = 0; i < providers.size(); i++) {
      Security.setProperty("security.provider." + (i + 1), providers.get(i));
    }
  }

  @AfterEach
  void restore() {
    setOrder(before);
  }

  @Test
  void givenTheOrderOfTheJdk_whenCiphersArePreferred_thenTheirProviderIsSecond() {
    setOrder(List.of("SUN", "SunRsaSign", "SunEC", "SunJSSE", "SunJCE"));
    ProviderOrder.preferCiphers();
    assertThat(order()).containsExactly("SUN", "SunJCE", "SunRsaSign", "SunEC", "SunJSSE");
  }

  @Test
  void givenAnotherProviderFirst_whenCiphersArePreferred_thenTheOrderStays() {
    List<String> configured = List.of("SunPKCS11", "SUN", "SunEC", "SunJSSE", "SunJCE");
    setOrder(configured);
    ProviderOrder.preferCiphers();
    assertThat(order()).isEqualTo(configured);
  }
}
