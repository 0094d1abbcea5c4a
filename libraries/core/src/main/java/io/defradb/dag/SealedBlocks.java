package io.defradb.dag;

import io.defradb.crdt.Delta;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the blocks of secret fields, and converts them to and from their encoded form. That
 * form has no encryption link, for whose key the Go node would wait indefinitely. It has the field
 * name {@code name#CID of the key} instead, so the Go node skips the field and applies the rest.
 */
public final class SealedBlocks {
  /** Begins the data of a sealed block. */
  public static final Bytes MARK = Bytes.utf8("sealed-1");

  private static final char SEPARATOR = '#';

  private SealedBlocks() {}

  /** Returns whether a block contains the value of a secret field. */
  public static boolean isSealed(Block block) {
    return block.encryption() != null && block.delta() instanceof Delta.Lww lww && isMarked(lww);
  }

  static Block toEncoded(Block block) {
    return isSealed(block) && block.delta() instanceof Delta.Lww lww
        ? renamed(block, lww, lww.fieldName() + SEPARATOR + block.encryption(), null)
        : block;
  }

  static Block fromEncoded(Block block) {
    if (!(block.delta() instanceof Delta.Lww lww) || !isMarked(lww)) {
      return block;
    }
    int at = lww.fieldName().indexOf(SEPARATOR);
    try {
      return at < 0
          ? block
          : renamed(
              block,
              lww,
              lww.fieldName().substring(0, at),
              Cid.fromText(lww.fieldName().substring(at + 1)));
    } catch (DefraException malformed) {
      throw new DefraException(
          ErrorCode.INVALID_CBOR, "invalid block: malformed key of a sealed field", malformed);
    }
  }

  static boolean isMarked(Delta.Lww lww) {
    int length = MARK.length();
    return lww.data().length() > length
        && Arrays.equals(lww.data().unsafeArray(), 0, length, MARK.unsafeArray(), 0, length);
  }

  private static Block renamed(Block block, Delta.Lww lww, String name, @Nullable Cid key) {
    return new Block(
        new Delta.Lww(lww.docId(), name, lww.priority(), lww.schemaVersionId(), lww.data()),
        block.heads(),
        block.links(),
        key,
        block.signature());
  }
}
