package io.defradb.db.merge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitDecoderTest {
  private final CommitDecoder decoder = new CommitDecoder();

  @Test
  void givenADecodedCommit_whenItIsNeededAgain_thenItIsNotDecodedAgain() {
    var block = new Block(new Delta.Collection(1, "version"), List.of(), List.of(), null, null);
    byte[] bytes = BlockCodec.encode(block);
    Block decoded = decoder.decode(BlockCodec.cid(bytes), Bytes.wrap(bytes));
    assertEquals(block, decoded);
    assertSame(decoded, decoder.decode(BlockCodec.cid(bytes), Bytes.wrap(bytes)));
  }

  @Test
  void givenBytesThatAreNoCommit_whenDecoded_thenRejectedEachTime() {
    Bytes bytes = Bytes.wrap(new byte[] {1, 2, 3});
    for (int i = 0; i < 2; i++) {
      DefraException fault =
          assertThrows(
              DefraException.class, () -> decoder.decode(BlockCodec.cid(bytes.toArray()), bytes));
      assertEquals(ErrorCode.INVALID_CBOR, fault.code());
    }
  }
}
