package io.defradb.http.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.http.TestAuthority;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateLoginTest {
  @ParameterizedTest
  @ValueSource(strings = {"ann", "ann,O=shop", "ann+UID=1", "ann+C=DE,O=shop"})
  void givenOneCommonName_thenItNamesThePrincipal(String subject) throws Exception {
    assertThat(login(subject).principal().did()).isEqualTo("did:cert:ann");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ann,CN=bob", "ann+CN=bob"})
  void givenTwoCommonNames_thenTheCertificateIsRejected(String subject) {
    assertThatThrownBy(() -> login(subject)).hasMessageContaining("exactly one common name");
  }

  private static Login login(String subject) throws Exception {
    return CertificateLogin.of(TestAuthority.root().client(subject).certificate(), Instant.now());
  }
}
