package io.defradb.db.retention.keeper;

import io.defradb.dag.DagLink;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds out which blocks belong to the history below some heads, for a node that has removed this
 * history.
 */
public final class Ancestry {
  /** The message of the error for a missing history. Callers recognize the cause by it. */
  public static final String INCOMPLETE = "the keeper lacks the document's history";

  private Ancestry() {}

  /**
   * Returns the height of each block that is below the heads or among them, and 0 for all others.
   *
   * @throws DefraException BLOCK_NOT_FOUND unless this node has that whole history
   */
  public static List<Long> heights(
      Transaction transaction,
      CollectionVersion collection,
      DocId docId,
      List<Cid> heads,
      List<Cid> blocks) {
    CommitReader commits = transaction.commits();
    BlockMerger merger = transaction.merger();
    TreeMap<Long, LogEntry> open = new TreeMap<>();
    heads.forEach(head -> add(head, docId, commits, open));
    DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
    HistoryCut cut = markers.cut();
    if (open.isEmpty()
        || !heads.stream().allMatch(merger::isApplied)
        || commits.tip(collection, docId).isEmpty()
        || (cut != null
            && (cut.isSummarized() || open.lastKey() > markers.number(MarkerIndex.PROMISE)))) {
      throw incomplete();
    }
    Set<Cid> asked = new HashSet<>(blocks);
    Map<Long, List<Cid>> bySeq = new HashMap<>();
    asked.forEach(cid ->
        commits
            .entry(cid)
            .ifPresent(
                entry -> bySeq.computeIfAbsent(entry.seq(), _ -> new ArrayList<>()).add(cid)));
    long lowest = bySeq.keySet().stream().min(Long::compare).orElse(Long.MAX_VALUE);
    Set<Cid> found = new HashSet<>();
    while (!open.isEmpty() && open.lastKey() >= lowest) {
      LogEntry entry = open.pollLastEntry().getValue();
      found.addAll(bySeq.getOrDefault(entry.seq(), List.of()));
      // Concurrent commits can share a field block, which is stored with the first of them.
      for (DagLink link :
          commits
              .block(Objects.requireNonNull(entry.cid()))
              .orElseThrow(Ancestry::incomplete)
              .links()) {
        if (asked.contains(link.cid())) {
          found.add(link.cid());
        }
      }
      entry.heads().forEach(parent -> add(parent, docId, commits, open));
    }
    return blocks.stream()
        .map(cid ->
            found.contains(cid)
                ? commits.block(cid).map(block -> block.delta().priority()).orElse(0L)
                : Long.valueOf(0))
        .toList();
  }

  private static void add(Cid commit, DocId docId, CommitReader commits, Map<Long, LogEntry> open) {
    LogEntry entry =
        commits
            .entry(commit)
            .filter(found -> docId.equals(found.docId()))
            .orElseThrow(Ancestry::incomplete);
    open.put(entry.seq(), entry);
  }

  private static DefraException incomplete() {
    return new DefraException(ErrorCode.BLOCK_NOT_FOUND, INCOMPLETE);
  }
}
