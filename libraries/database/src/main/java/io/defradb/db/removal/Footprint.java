package io.defradb.db.removal;

import io.defradb.db.log.LogEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the bytes that one value of the log has added to the store.
 *
 * @param history the value, its image and the locations of its blocks
 * @param state the record of a document that it has created
 */
public record Footprint(long history, long state) {
  /** The bytes that a stored entry needs besides its value: key, nonce and tag. */
  public static final int ENTRY_BYTES = 40;

  private static final int CID_BYTES = 44;

  /** Estimates a value, given its entries and its length. */
  public static Footprint of(List<LogEntry> entries, int length, byte @Nullable [] image) {
    long imageBytes = image == null ? 0 : ENTRY_BYTES + image.length;
    long chains = 0;
    long signatures = 0;
    for (LogEntry entry : entries) {
      chains += 1 + entry.fields().size();
      signatures +=
          entry.signer() == null ? 0 : entry.height() == 1 ? 1 + entry.fields().size() : 1;
    }
    return new Footprint(
        ENTRY_BYTES + length + imageBytes + CID_BYTES * (chains + signatures),
        entries.get(0).op() == LogEntry.Op.CREATE ? imageBytes + CID_BYTES * chains : 0);
  }

  public long total() {
    return history + state;
  }
}
