package io.defradb.db.retention.marker;

import io.defradb.crdt.Delta;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Describes the commits that were removed from the history of a document. Each removed block has a
 * fingerprint, or is within the horizon and below the frontier.
 *
 * @param firstSeq the first log entry that was removed, which distinguishes this cut from a later
 *     cut of the same document
 * @param horizon the greatest height of a block without a fingerprint, by field name; the empty
 *     name is the document's own chain
 * @param frontier commits whose whole history a keeper has promised to keep
 * @param frontierSeq the log entry after which the frontier was the document's heads
 * @param isDelivered whether Kafka had all removed commits
 * @param first the oldest stored commit below the removed ones. It can be unreachable from the
 *     current heads
 * @param sums the encoded {@link io.defradb.db.retention.summary.CounterSum}s by field name. They
 *     include all removed increments
 * @param isSummarized whether a summary has replaced commits, which this node then never had
 * @param displaced by field name, the last block of this node that a summary has removed from the
 *     heads. It has lost against the higher heads, unless they follow it in the cut history
 */
public record HistoryCut(
    long firstSeq,
    Map<String, Long> horizon,
    List<Cid> frontier,
    long frontierSeq,
    boolean isDelivered,
    List<Cid> first,
    Map<String, Bytes> sums,
    boolean isSummarized,
    Map<String, Cid> displaced) {
  /** Returns the cut before the first removal. */
  public static HistoryCut beginningAt(long seq) {
    return new HistoryCut(seq, Map.of(), List.of(), 0, true, List.of(), Map.of(), false, Map.of());
  }

  /** Returns whether a block with this delta may have been removed without a fingerprint. */
  public boolean covers(Delta delta) {
    return Long.compareUnsigned(delta.priority(), horizon.getOrDefault(chain(delta), 0L)) <= 0;
  }

  /**
   * Returns the cut without the fingerprints up to some heights. It has no frontier, because these
   * blocks need not be below the frontier. A commit that needs them is merged by a summary.
   *
   * @param lastSeq the document's last log entry. Only a later frontier is above these blocks
   */
  public HistoryCut withoutFingerprints(Map<String, Long> heights, long lastSeq) {
    Map<String, Long> raised = new HashMap<>(horizon);
    heights.forEach((chain, height) -> raised.merge(chain, height, Math::max));
    // Another first entry makes the verdicts void that a keeper is about to give.
    return new HistoryCut(
        firstSeq + 1,
        raised,
        List.of(),
        lastSeq,
        isDelivered,
        first,
        sums,
        isSummarized,
        displaced);
  }

  /** Returns the name of a delta's chain in the horizon. */
  public static String chain(Delta delta) {
    return delta instanceof Delta.Field field ? field.fieldName() : "";
  }

  /** Returns the error for a request that needs removed commits. */
  public static DefraException missing(DocId docId) {
    return new DefraException(
        ErrorCode.BLOCK_NOT_FOUND,
        "retention has cut the document's history on this node: ask a keeper",
        "DocID",
        docId);
  }

  byte[] encode() {
    var out = new ByteSink().varint(horizon.size());
    new TreeMap<>(horizon).forEach((chain, height) -> out.text(chain).varint(height));
    out.varint(firstSeq).cids(frontier).varint(frontierSeq).bool(isDelivered).cids(first);
    out.varint(sums.size());
    new TreeMap<>(sums).forEach((field, sum) -> out.text(field).prefixed(sum));
    out.bool(isSummarized);
    new TreeMap<>(displaced).forEach((field, block) -> out.text(field).cid(block));
    return out.toBytes();
  }

  static HistoryCut decode(byte[] stored) {
    var in = new ByteSource(stored);
    Map<String, Long> horizon = new HashMap<>();
    for (int i = in.count(); i > 0; i--) {
      horizon.put(in.text(), in.varint());
    }
    return new HistoryCut(
        in.varint(),
        horizon,
        in.cids(),
        in.varint(),
        in.bool(),
        in.isAtEnd() ? List.of() : in.cids(),
        readSums(in),
        !in.isAtEnd() && in.bool(),
        readDisplaced(in));
  }

  private static Map<String, Cid> readDisplaced(ByteSource in) {
    Map<String, Cid> displaced = new HashMap<>();
    while (!in.isAtEnd()) {
      displaced.put(in.text(), in.cid());
    }
    return displaced;
  }

  private static Map<String, Bytes> readSums(ByteSource in) {
    Map<String, Bytes> sums = new HashMap<>();
    for (int i = in.isAtEnd() ? 0 : in.count(); i > 0; i--) {
      sums.put(in.text(), in.prefixed());
    }
    return sums;
  }
}
