package io.defradb.replication.gate;

import io.defradb.db.Slice;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import io.defradb.schema.CollectionVersion;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The documents of one collection whose rights a peer receives, as one transaction sees them.
 *
 * @param selection a string that changes if other documents are selected, and contains the names of
 *     the fields that decide
 * @param former selects further documents of which the peer may still have a copy. It receives only
 *     their revocations
 * @param slices contain all these documents that are stored
 */
public record Offer(
    CollectionVersion collection,
    String selection,
    Predicate<DocId> documents,
    Predicate<DocId> former,
    List<Slice> slices) {
  private static final int HASH_BYTES = 12;

  /** Creates an offer of documents that can be anywhere in the collection. */
  Offer(CollectionVersion collection, String selection, Predicate<DocId> documents) {
    this(
        collection,
        selection,
        documents,
        docId -> false,
        List.of(new Slice.Partition(collection, Map.of(), "")));
  }

  /** Returns a hash that changes if other documents could be selected. */
  public static Bytes hash(Collection<Offer> offers) {
    var out = new ByteSink();
    offers.forEach(offer -> out.text(offer.collection.versionId()).text(offer.selection));
    return hash(out);
  }

  public static Bytes hash(ByteSink content) {
    return Bytes.wrap(Arrays.copyOf(Sha256.hash(content.toBytes()), HASH_BYTES));
  }

  /** Returns whether a log entry may have changed a document's rights, or may have selected it. */
  public boolean isAffectedBy(LogEntry entry) {
    DocId docId = entry.docId();
    return docId != null
        && (entry.kind() == LogEntry.Kind.ACCESS
            || entry.op() == LogEntry.Op.CREATE
            || entry.fields().stream().anyMatch(selection::contains))
        && (documents.test(docId) || (entry.kind() == LogEntry.Kind.ACCESS && former.test(docId)));
  }
}
