package io.defradb.db.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.testing.Seeds;
import java.util.Arrays;
import java.util.Random;
import net.jpountz.lz4.LZ4Factory;
import org.junit.jupiter.params.ParameterizedTest;

class Lz4ReaderPropertyTest {
  private static final int TRIES = 300;

  /** Returns text with few different bytes, which repeat at short and long distances. */
  private static byte[] plain(Random random) {
    byte[] part = new byte[random.nextInt(2000)];
    int kinds = 1 + random.nextInt(20);
    for (int i = 0; i < part.length; i++) {
      part[i] = (byte) random.nextInt(kinds);
    }
    byte[] rest = new byte[random.nextInt(2000)];
    System.arraycopy(part, 0, rest, 0, Math.min(rest.length, part.length));
    return new ByteSink(1).prefixed(part).raw(rest).toBytes();
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(count = 3)
  void theFirstPartIsTheBeginningOfThePlainBytes(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < TRIES; i++) {
      byte[] plain = plain(random);
      byte[] packed = LZ4Factory.safeInstance().fastCompressor().compress(plain);
      byte[] first = Lz4Reader.firstParts(1, packed, 0, plain.length);
      byte[] wanted = plain(new ByteSource(plain));
      assertThat(plain(new ByteSource(first))).isEqualTo(wanted);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(first = 6, count = 2)
  void severalFirstPartsAreWhole(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < TRIES; i++) {
      var joined = new ByteSink();
      int parts = 1 + random.nextInt(4);
      for (int part = 0; part <= parts; part++) {
        joined.prefixed(plain(random));
      }
      byte[] plain = joined.toBytes();
      byte[] packed = LZ4Factory.safeInstance().fastCompressor().compress(plain);
      var first = new ByteSource(Lz4Reader.firstParts(parts, packed, 0, plain.length));
      var wanted = new ByteSource(plain);
      for (int part = 0; part < parts; part++) {
        assertThat(plain(first)).isEqualTo(plain(wanted));
      }
    }
  }

  private static byte[] plain(ByteSource in) {
    byte[] part = new byte[in.count()];
    in.copyTo(part, 0, part.length);
    return part;
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(first = 4, count = 2)
  void whatWasCutOrChangedIsReadOrRefusedAndNothingElse(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < TRIES; i++) {
      byte[] plain = plain(random);
      byte[] packed = LZ4Factory.safeInstance().fastCompressor().compress(plain);
      byte[] changed = Arrays.copyOf(packed, random.nextInt(packed.length + 1));
      for (int hit = random.nextInt(4); hit > 0 && changed.length > 0; hit--) {
        changed[random.nextInt(changed.length)] = (byte) random.nextInt();
      }
      try {
        Lz4Reader.firstParts(1, changed, 0, plain.length);
      } catch (DefraException refused) {
        assertThat(refused.code()).isEqualTo(ErrorCode.CORRUPT);
      }
    }
    assertThatThrownBy(() -> Lz4Reader.firstParts(1, new byte[0], 0, 1))
        .isInstanceOf(DefraException.class);
  }
}
