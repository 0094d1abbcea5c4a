package io.defradb.libp2p.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.error.DefraException;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PipeInputTest {
  private final byte[] sent = new byte[60_000];

  /** Reads everything at once when all of it has arrived. */
  private final class Patient implements PipeReader {
    private byte[] latest = {};
    private int arrays;
    private byte[] taken = {};

    @Override
    public void data(ByteBuffer bytes) {
      if (bytes.array() != latest) {
        latest = bytes.array();
        arrays++;
      }
      if (bytes.remaining() == sent.length) {
        taken = new byte[sent.length];
        bytes.get(taken);
      }
    }

    @Override
    public void closed(DefraException cause) {
      throw new AssertionError(cause);
    }
  }

  @Test
  void givenAFrameInManyPieces_whenItIsWhole_thenItWasCopiedAFewTimesOnly() {
    new Random(1).nextBytes(sent);
    var reader = new Patient();
    var input = new PipeInput();
    input.read(reader);
    for (int at = 0; at < sent.length; at += 100) {
      byte[] piece = new byte[100];
      System.arraycopy(sent, at, piece, 0, piece.length);
      input.offer(ByteBuffer.wrap(piece));
    }
    assertThat(reader.taken).isEqualTo(sent);
    assertThat(reader.arrays).isLessThan(20);
  }
}
