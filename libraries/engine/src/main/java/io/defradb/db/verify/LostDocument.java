package io.defradb.db.verify;

import io.defradb.db.BlockMerger;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.txn.Inspection;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A document that a repair has taken out of the store, because a part of its history is missing.
 *
 * @param collectionId empty for commits of which nothing is known, see {@link #UNKNOWN}
 * @param docId empty for the collection's own commits
 * @param heads the commits that the document had
 */
public record LostDocument(String collectionId, String docId, List<Cid> heads) {
  /** Stands for lost commits that no remaining entry names. */
  public static final LostDocument UNKNOWN = new LostDocument("", "", List.of());

  /** By the collection ID and the DocID. */
  private static final LocalTable<Map.Entry<String, String>, LostDocument> LOST =
      LocalTable.keyed(
          RecordKind.LOST_DOCUMENT,
          Codec.TEXT.and(Codec.TEXT),
          key ->
              new Codec<>(
                  (it, out) -> out.cids(it.heads),
                  in -> new LostDocument(key.getKey(), key.getValue(), in.cids())));

  /** Returns up to {@code max} entries after {@code last}; {@code null} = from the first. */
  public static List<LostDocument> list(LocalState local, @Nullable LostDocument last, int max) {
    return List.copyOf(LOST.page(local, last == null ? null : last.key(), max).values());
  }

  static LostDocument decode(byte[] storedKey, byte[] value) {
    return LOST.value(storedKey, value);
  }

  /** Returns whether the list has an entry for a document, whatever its heads. */
  public static boolean isListed(LocalState local, String collectionId, String docId) {
    return LOST.contains(local, Map.entry(collectionId, docId));
  }

  /** Lists the document. It keeps the heads of an earlier entry. */
  public void add(LocalState local) {

    Set<Cid> all = new LinkedHashSet<>(heads);
    LOST.get(local, key()).ifPresent(earlier -> all.addAll(earlier.heads));
    LOST.put(local, key(), new LostDocument(collectionId, docId, List.copyOf(all)));
  }

  public void remove(LocalState local) {
    LOST.delete(local, key());
  }

  private Map.Entry<String, String> key() {
    return Map.entry(collectionId, docId);
  }

  /** Returns false once the heads are applied again, or the document was erased or dropped. */
  public boolean isMissing(Transaction transaction) {
    if (equals(UNKNOWN)) {
      return true;
    }
    if (transaction.catalog().isRemoved(collectionId)) {
      return false;
    }
    BlockMerger merger = transaction.merger();
    if (!docId.isEmpty()) {
      merger.select(collectionId, new DocId(docId));
    }
    return !heads.stream().allMatch(merger::isApplied);
  }

  public Finding toFinding(Inspection view) {
    return equals(UNKNOWN)
        ? new Finding(Finding.Kind.LOST, "commits", "an unknown number of commits is missing")
        : new Finding(
            Finding.Kind.LOST,
            view.collection(collectionId).name()
                + " "
                + (docId.isEmpty() ? "collection history" : docId),
            "a part of its history is missing");
  }
}
