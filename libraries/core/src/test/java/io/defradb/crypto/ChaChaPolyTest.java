package io.defradb.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.defradb.error.DefraException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Random;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

/** Compares with the JDK's ChaCha20-Poly1305, and with plain arithmetic for full limbs. */
class ChaChaPolyTest {
  private static final BigInteger MODULUS =
      BigInteger.ONE.shiftLeft(130).subtract(BigInteger.valueOf(5));

  @Test
  void sealsAsTheJdkAndOpensWhatTheJdkSealed() throws GeneralSecurityException {
    var random = new Random(8439);
    for (int length = 0; length < 3_000; length += 1 + random.nextInt(40)) {
      byte[] key = bytes(random, ChaChaPoly.KEY_BYTES);
      byte[] nonce = bytes(random, ChaChaPoly.NONCE_BYTES);
      byte[] aad = bytes(random, random.nextInt(40));
      byte[] plain = bytes(random, length);
      byte[] expected = sealedByJdk(key, nonce, aad, plain);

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
    var cipher = new ChaChaPoly(bytes(random, ChaChaPoly.KEY_BYTES));
    byte[] sealed = new byte[20 + ChaChaPoly.TAG_BYTES];
    cipher.seal(nonce, aad, bytes(random, 20), 0, 20, sealed, 0);
    for (int bit = 0; bit < sealed.length * 8; bit++) {
      byte[] forged = sealed.clone();
      forged[bit / 8] ^= (byte) (1 << bit % 8);
      byte[] out = new byte[20];
      assertThatExceptionOfType(DefraException.class)
          .isThrownBy(() -> cipher.open(nonce, aad, forged, 0, forged.length, out, 0));
      assertThat(out).containsOnly(0);
    }
    assertThatExceptionOfType(DefraException.class)
        .isThrownBy(() -> cipher.open(nonce, aad, sealed, 0, 15, new byte[20], 0));
  }

  @Test
  void authenticatesBlocksOfFullAndEmptyLimbs() {
    var random = new Random(1305);
    for (int i = 0; i < 20_000; i++) {
      byte[] key = extremes(random, 32);
      if (i % 2 == 0) { // such a small factor keeps full limbs full, up to the modulus and above it
        Arrays.fill(key, 0, 16, (byte) 0);
        key[0] = (byte) (i % 8);
      }
      byte[] text = extremes(random, 16 * random.nextInt(6));
      var authenticator = new Poly1305(key);
      authenticator.update(text, 0, text.length);
      assertThat(authenticator.tag()).isEqualTo(tagByArithmetic(key, text));
    }
  }

  /**
   * Computes the tag by RFC 8439, 2.5: adds each block with a bit above it and multiplies by r,
   * then adds s.
   */
  private static byte[] tagByArithmetic(byte[] key, byte[] text) {
    BigInteger r = number(key, 0).and(new BigInteger("0ffffffc0ffffffc0ffffffc0fffffff", 16));
    BigInteger sum = BigInteger.ZERO;
    for (int at = 0; at < text.length; at += 16) {
      sum = sum.add(number(text, at).setBit(128)).multiply(r).mod(MODULUS);
    }
    byte[] big = sum.add(number(key, 16)).toByteArray();
    byte[] tag = new byte[16];
    for (int i = 0; i < Math.min(big.length, 16); i++) {
      tag[i] = big[big.length - 1 - i];
    }
    return tag;
  }

  private static BigInteger number(byte[] littleEndian, int at) {
    byte[] big = new byte[16];
    for (int i = 0; i < 16; i++) {
      big[i] = littleEndian[at + 15 - i];
    }
    return new BigInteger(1, big);
  }

  private static byte[] sealedByJdk(byte[] key, byte[] nonce, byte[] aad, byte[] plain)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305");
    cipher.init(
        Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "ChaCha20"), new IvParameterSpec(nonce));
    cipher.updateAAD(aad);
    return cipher.doFinal(plain);
  }

  private static byte[] extremes(Random random, int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      int kind = random.nextInt(16);
      bytes[i] = (byte) (kind == 0 ? random.nextInt() : kind < 12 ? 0xff : 0);
    }
    return bytes;
  }

  private static byte[] bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
