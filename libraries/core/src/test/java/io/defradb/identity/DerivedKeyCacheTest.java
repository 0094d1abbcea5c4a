package io.defradb.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;

class DerivedKeyCacheTest {
  private static final int LENGTHS = 300;

  @Test
  void givenPasswordsAndSaltsOfAllLengths_whenDerived_thenTheJdkDerivesTheSame() throws Exception {
    var jdk = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512");
    var random = new Random(1);
    for (int length = 1; length < LENGTHS; length++) {
      String password = "p".repeat(random.nextInt(LENGTHS)) + "ß" + length;
      String salt = "s".repeat(length);
      int iterations = 1 + random.nextInt(20);
      byte[] jweSalt = ("algorithm\0" + salt).getBytes(US_ASCII); // RFC 7518, 4.8.1.1
      var expected = new PBEKeySpec(password.toCharArray(), jweSalt, iterations, 256);

      assertThat(
              new DerivedKeyCache(password).key("algorithm", salt.getBytes(US_ASCII), iterations))
          .as("password of %d, salt of %d characters", password.length(), length)
          .isEqualTo(jdk.generateSecret(expected).getEncoded());
    }
  }
}
