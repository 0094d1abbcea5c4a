package io.defradb.db.location;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Cid;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the index of blocks of store formats 1 and 2, until it is converted.
 *
 * <pre>
 * cid    digest -> (seq varint | place varint)+: the newest first
 * cid    00     -> seq varint | 00: the last record whose blocks are in the column family
 * </pre>
 */
public final class FormerIndex {
  private static final byte[] END = {0};

  private FormerIndex() {}

  /** Returns the last record that the index covers; 0 if there is none. */
  public static long end(Snapshot snapshot) {
    byte[] end = snapshot.get(ColumnFamilies.CID, END);
    return end == null ? 0 : new ByteSource(end).varint();
  }

  static List<Long> find(Snapshot snapshot, Cid cid) {
    byte[] stored = snapshot.get(ColumnFamilies.CID, cid.digest().unsafeArray());
    List<Long> seqs = new ArrayList<>();
    for (var in = new ByteSource(stored == null ? new byte[0] : stored); !in.isAtEnd(); ) {
      seqs.add(in.varint());
      in.varint();
    }
    return seqs;
  }

  /** Deletes the index. Records that the new index lacks are then read at the next opening. */
  public static WriteBatch delete(WriteBatch batch) {
    byte[] above = new byte[Cid.DIGEST_BYTES + 1];
    Arrays.fill(above, (byte) 0xff);
    return batch.deleteRange(ColumnFamilies.CID, END, above);
  }
}
