package io.defradb.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.defradb.error.DefraException;
import java.util.Arrays;
import java.util.Random;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.modes.ChaCha20Poly1305;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.junit.jupiter.api.Test;

/** Compares with Bouncy Castle's ChaCha20-Poly1305. */
class ChaChaPolyTest {
  @Test
  void sealsAndOpensLikeAnotherImplementation() throws InvalidCipherTextException {
    var random = new Random(8439);
    for (int length = 0; length < 3_000; length += 1 + random.nextInt(40)) {
      byte[] key = bytes(random, ChaChaPoly.KEY_BYTES);
      byte[] nonce = bytes(random, ChaChaPoly.NONCE_BYTES);
      byte[] aad = bytes(random, random.nextInt(40));
      byte[] plain = bytes(random, length);
      byte[] expected = sealedByBouncyCastle(key, nonce, aad, plain);

      byte[] out = new byte[expected.length + 5];
      new ChaChaPoly(key).seal(nonce, aad, plain, 0, length, out, 3);
      assertThat(Arrays.copyOfRange(out, 3, 3 + expected.length)).isEqualTo(expected);

      byte[] opened = new byte[length + 2];
      new ChaChaPoly(key).open(nonce, aad, out, 3, expected.length, opened, 2);
      assertThat(Arrays.copyOfRange(opened, 2, 2 + length)).isEqualTo(plain);
    }
  }

  @Test
  void refusesEveryTurnedBitAndWritesNothing() {
    var random = new Random(1);
    byte[] nonce = bytes(random, ChaChaPoly.NONCE_BYTES);
    byte[] aad = {1, 2};
    byte[] key = bytes(random, ChaChaPoly.KEY_BYTES);
    var cipher = new ChaChaPoly(key);
    byte[] sealed = new byte[20 + ChaChaPoly.TAG_BYTES];
    cipher.seal(nonce, aad, bytes(random, 20), 0, 20, sealed, 0);
    for (int bit = 0; bit < sealed.length * 8; bit++) {
      byte[] forged = sealed.clone();
      forged[bit / 8] ^= (byte) (1 << bit % 8);
      byte[] out = new byte[20];
      assertThatExceptionOfType(DefraException.class)
          .isThrownBy(() -> new ChaChaPoly(key).open(nonce, aad, forged, 0, forged.length, out, 0))
          .withMessage("cipher: message authentication failed");
      assertThat(out).containsOnly(0);
    }
    assertThatExceptionOfType(DefraException.class)
        .isThrownBy(() -> cipher.open(nonce, aad, sealed, 0, 15, new byte[20], 0));
  }

  private static byte[] sealedByBouncyCastle(byte[] key, byte[] nonce, byte[] aad, byte[] plain)
      throws InvalidCipherTextException {
    var cipher = new ChaCha20Poly1305();
    cipher.init(
        true, new AEADParameters(new KeyParameter(key), 8 * ChaChaPoly.TAG_BYTES, nonce, aad));
    byte[] sealed = new byte[cipher.getOutputSize(plain.length)];
    cipher.doFinal(sealed, cipher.processBytes(plain, 0, plain.length, sealed, 0));
    return sealed;
  }

  private static byte[] bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
