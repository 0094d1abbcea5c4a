package io.defradb.keyring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.WINDOWS)
class WindowsCredentialsTest {
  @Test
  void givenACredential_thenItCanBeReplacedListedAndDeleted() throws IOException {
    var store = new WindowsCredentials("defradb-test-" + UUID.randomUUID());
    assertThat(store.names()).isEmpty();
    try {
      store.write("Zoë", "first");
      store.write("Zoë", "AQID");
      assertThat(store.read("Zoë")).contains("AQID");
      assertThat(store.names()).containsExactly("Zoë");
    } finally {
      store.delete("Zoë");
    }
    assertThat(store.read("Zoë")).isEmpty();
  }
}
