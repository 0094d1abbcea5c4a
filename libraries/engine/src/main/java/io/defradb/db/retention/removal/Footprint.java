package io.defradb.db.retention.removal;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogRecord;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the bytes that one record of the log has added to the store.
 *
 * @param history the record, its image and its entries in the index of blocks
 * @param state the record of a document that it has created
 */
public record Footprint(long history, long state) {
  /** The bytes that a stored entry needs besides its value: key, nonce and tag. */
  public static final int ENTRY_BYTES = 40;

  private static final int INDEXED_BYTES = 6;
  private static final int HEAD_BYTES = 33;

  /** The key of a document, and the parts of its record before the fields. */
  private static final int DOCUMENT_BYTES = 36;

  private static final int FIELD_BYTES = 4;

  /** Estimates a record, given its stored image. */
  public static Footprint of(LogRecord record, byte @Nullable [] image) {
    long history = record.storedBytes() + (image == null ? 0 : ENTRY_BYTES + image.length);
    long state = ENTRY_BYTES + DOCUMENT_BYTES + HEAD_BYTES;
    for (Block block : record.outline()) {
      boolean isSigned = block.signature() != null;
      history += (isSigned ? 2L : 1L) * INDEXED_BYTES;
      if (block.delta() instanceof Delta.Lww register) {
        boolean hasHead = isSigned || block.encryption() != null || register.priority() > 1;
        state += FIELD_BYTES + register.data().length() + (hasHead ? HEAD_BYTES : 0);
      } else if (block.delta() instanceof Delta.Counter counter) {
        state += FIELD_BYTES + counter.data().length() + HEAD_BYTES;
      }
    }
    return new Footprint(
        history, record.entries().getFirst().op() == LogEntry.Op.CREATE ? state : 0);
  }

  public long total() {
    return history + state;
  }
}
