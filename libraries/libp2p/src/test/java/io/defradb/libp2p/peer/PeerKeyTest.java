package io.defradb.libp2p.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.multiformats.Bytes;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerKeyTest {
  private static final byte[] MESSAGE = {1, 2, 3};

  private static Bytes message(int type, KeyPair keys) {
    return new ProtobufWriter()
        .varint(1, type)
        .bytes(2, Bytes.wrap(keys.getPublic().getEncoded()))
        .toBytes();
  }

  private static KeyPair keys(String family, int bits) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(family);
    generator.initialize(bits);
    return generator.generateKeyPair();
  }

  @ParameterizedTest
  @CsvSource({"0, RSA, 2048, SHA256withRSA", "3, EC, 256, SHA256withECDSA"})
  void givenAKeyOfAnotherType_whenItsOwnerSigned_thenItVerifiesThatAlone(
      int type, String family, int bits, String algorithm) throws Exception {
    KeyPair keys = keys(family, bits);
    Signature signer = Signature.getInstance(algorithm);
    signer.initSign(keys.getPrivate());
    signer.update(MESSAGE);
    byte[] signature = signer.sign();
    PeerKey key = PeerKey.decode(message(type, keys));
    assertThat(key.verifies(MESSAGE, signature)).isTrue();
    assertThat(key.verifies(new byte[] {1, 2, 4}, signature)).isFalse();
    assertThat(key.verifies(MESSAGE, new byte[] {1})).isFalse();
  }

  @Test
  void givenAWeakRsaKey_whenRead_thenItIsRefused() throws Exception {
    Bytes weak = message(0, keys("RSA", 1024));
    assertThatThrownBy(() -> PeerKey.decode(weak))
        .isInstanceOfSatisfying(
            DefraException.class,
            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.INVALID_KEY));
  }
}
