package io.defradb.db.retention.removal;

import io.defradb.crdt.Delta;
import io.defradb.dag.BlockCodec;
import io.defradb.db.CommitReader.Tip;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogRecord;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.retention.summary.CounterSums;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Removes older commits of one document, and records how to recognize their blocks. Not
 * thread-safe.
 */
public final class HistoryRemoval {
  private final LogRemoval log;
  private final DocumentMarkers markers;
  private final DocumentRecord record;
  private final CounterSums counters;
  private final LongConsumer onRemoved;
  private final Set<Cid> heads = new HashSet<>();
  private int fingerprints;

  HistoryRemoval(
      LogRemoval log,
      DocumentMarkers markers,
      DocumentRecord record,
      CounterSums counters,
      LongConsumer onRemoved) {
    this.record = record;
    this.counters = counters;
    this.log = log;
    this.markers = markers;
    this.onRemoved = onRemoved;
    record.heads().forEach(head -> heads.add(head.cid()));
    record.fields().values().forEach(field -> field.heads().forEach(head -> heads.add(head.cid())));
  }

  /** Keeps the log records with some former heads, like those with the current heads. */
  public HistoryRemoval keep(List<Cid> formerHeads) {
    heads.addAll(formerHeads);
    return this;
  }

  /**
   * Removes log records, except those with a head of the document or of a field. Returns the
   * numbers of the remaining records.
   *
   * @param promised heads above all these records whose whole history a keeper has promised to
   *     keep; {@code null} = store fingerprints
   * @param isDelivered whether Kafka has the commits
   */
  public List<Long> remove(List<Long> seqs, @Nullable Tip promised, boolean isDelivered) {
    HistoryCut before =
        Objects.requireNonNullElse(markers.cut(), HistoryCut.beginningAt(seqs.getFirst()));
    Map<String, Long> horizon = new HashMap<>(before.horizon());
    List<Long> kept = new ArrayList<>();
    Set<Cid> below = new HashSet<>(before.first());
    Set<Cid> removed = new HashSet<>();
    Map<String, Bytes> sums = null;
    for (long seq : seqs) {
      LogRecord value = log.read(seq);
      if (value == null || !Collections.disjoint(heads, value.cids())) {
        kept.add(seq);
        continue;
      }
      if (sums == null) { // while their blocks are still stored
        sums = CounterSums.encode(counters.of(record, markers.cut()));
      }
      for (EncodedBlock block : value.blocks()) {
        if (BlockCodec.isCommit(block.bytes())) {
          Delta delta = BlockCodec.read(block.bytes()).delta();
          if (promised == null) {
            markers.putFingerprint(block.cid(), delta.priority());
            fingerprints++;
          } else {
            horizon.merge(HistoryCut.chain(delta), delta.priority(), Math::max);
          }
        }
      }
      value.entries().forEach(entry -> below.addAll(entry.heads()));
      removed.addAll(value.cids());
      log.remove(value);
      onRemoved.accept(seq);
    }
    if (sums != null) {
      Tip newer = promised != null && promised.seq() > before.frontierSeq() ? promised : null;
      below.removeAll(removed);
      markers.put(
          new HistoryCut(
              before.firstSeq(),
              horizon,
              newer == null ? before.frontier() : newer.heads(),
              newer == null ? before.frontierSeq() : newer.seq(),
              before.isDelivered() && isDelivered,
              log.oldestCommit(below).stream().toList(),
              sums,
              before.isSummarized(),
              before.displaced()));
    }
    return kept;
  }

  /** Returns the number of fingerprints that {@link #remove} has stored. */
  public int fingerprints() {
    return fingerprints;
  }
}
