package io.defradb.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.util.Random;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;

/** Compares with the JDK's derivation. */
class Pbkdf2Test {
  private static final int LENGTHS = 300;

  private static byte[] expected(String password, byte[] salt, int iterations, int keyBytes)
      throws GeneralSecurityException {
    return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
        .generateSecret(
            new PBEKeySpec(password.toCharArray(), salt, iterations, keyBytes * Byte.SIZE))
        .getEncoded();
  }

  @Test
  void givenPasswordsAndSaltsOfAllLengths_whenDerived_thenTheJdkDerivesTheSame() throws Exception {
    var random = new Random(1);
    for (int length = 1; length < LENGTHS; length++) {
      String password = "p".repeat(random.nextInt(LENGTHS)) + length;
      byte[] salt = new byte[length];
      random.nextBytes(salt);
      int iterations = 1 + random.nextInt(20);
      int keyBytes = 1 + random.nextInt(Pbkdf2.KEY_BYTES_MAX);

      assertThat(Pbkdf2.derive(password.getBytes(US_ASCII), salt, iterations, keyBytes))
          .as("password of %d, salt of %d characters", password.length(), length)
          .isEqualTo(expected(password, salt, iterations, keyBytes));
    }
  }

  @Test
  void givenCountsOutOfBounds_whenDerived_thenRefused() {
    assertThatThrownBy(() -> Pbkdf2.derive(new byte[1], new byte[1], 0, 32))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> Pbkdf2.derive(new byte[1], new byte[1], 1, 65))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
