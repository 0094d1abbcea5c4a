package io.defradb.db.retention.summary;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.CommitReader;
import io.defradb.db.DocumentSummary;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the blocks that the merge of a summary needs: its commits with their fields and
 * signatures, and the whole history of Float counters, whose sum depends on the order of its parts.
 * For one thread at a time.
 */
public final class SummaryBlocks {
  private static final long BYTES_MAX =
      Math.min(32L << 20, PeerMemory.ofProcess().spareBytes() / 4);

  private final CollectionVersion collection;
  private final Deque<Cid> open = new ArrayDeque<>();
  private final Set<Cid> seen = new HashSet<>();
  private final Map<Cid, Bytes> blocks = new HashMap<>();
  private long bytes;

  /** Begins with the commits that a summary names. */
  public SummaryBlocks(CollectionVersion collection, DocumentSummary summary) {
    this.collection = collection;
    summary.commits().forEach(this::need);
    summary.recent().forEach(this::need);
  }

  /** Returns at most {@code max} blocks to fetch and {@link #add}; none at the end. */
  public List<Cid> next(CommitReader commits, int max) {
    List<Cid> missing = new ArrayList<>();
    while (!open.isEmpty() && missing.size() < max) {
      Cid cid = open.remove();
      if (commits.entry(cid).isEmpty()) {
        Bytes pending = commits.raw(cid);
        if (pending == null) {
          missing.add(cid);
        } else {
          add(cid, pending);
        }
      }
    }
    return missing;
  }

  /** Adds a block that matches its CID. Throws UNAVAILABLE if the blocks are too many. */
  public void add(Cid cid, Bytes raw) {
    blocks.put(cid, raw);
    bytes += raw.length();
    if (bytes > BYTES_MAX) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE, "the summary of the document is too large", "MaxBytes", BYTES_MAX);
    }
    if (BlockCodec.isCommit(raw.unsafeArray())) {
      Block block = BlockCodec.decode(raw.unsafeArray());
      Optional.ofNullable(block.signature()).ifPresent(this::need);
      block.links().forEach(link -> need(link.cid()));
      if (collection
          .field(HistoryCut.chain(block.delta()))
          .filter(StoredFields::isFloatCounter)
          .isPresent()) {
        block.heads().forEach(this::need);
      }
    }
  }

  private void need(Cid cid) {
    if (seen.add(cid)) {
      open.add(cid);
    }
  }

  /** Returns the collected blocks, none of which is in the log. */
  public Map<Cid, Bytes> all() {
    return blocks;
  }
}
