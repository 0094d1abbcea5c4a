package io.defradb.db.retention.summary;

import io.defradb.db.Transaction;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks for a {@link io.defradb.db.DocumentSummary}.
 *
 * @param isCut whether the caller has cut the history, or would cut it. Two whole histories need no
 *     summary
 * @param height the caller can merge the commits above this height one by one, so the state need
 *     not include them
 * @param blocks the caller's heads of the document and of its fields, and the commit that it wants
 *     to merge
 */
public record SummaryRequest(DocId docId, boolean isCut, long height, List<Cid> blocks) {
  /**
   * Returns the request of this node.
   *
   * @param isNewest whether to ask for the newest state, and not for the oldest one that helps
   */
  public static SummaryRequest of(
      Transaction transaction, String collectionId, DocId docId, Cid commit, boolean isNewest) {
    DocumentMarkers markers = transaction.markers().of(collectionId, docId);
    Set<Cid> blocks = new TreeSet<>(List.of(commit));
    transaction
        .commits()
        .heads(docId)
        .ifPresent(heads -> {
          blocks.addAll(heads.composite());
          heads.fields().forEach(field -> blocks.addAll(field.heads()));
        });
    Eviction eviction = markers.eviction();
    if (eviction != null) {
      blocks.addAll(eviction.heads());
    }
    HistoryCut cut = markers.cut();
    long horizon = cut == null ? 0 : cut.horizon().getOrDefault("", 0L);
    return new SummaryRequest(
        docId,
        cut != null,
        isNewest || eviction != null ? Long.MAX_VALUE : horizon,
        List.copyOf(blocks));
  }
}
