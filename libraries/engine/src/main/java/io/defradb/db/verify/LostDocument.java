package io.defradb.db.verify;

import io.defradb.db.BlockMerger;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.txn.Inspection;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.storage.KeyGaps;
import java.util.LinkedHashSet;
import java.util.List;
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

  /** Returns up to {@code max} entries after {@code last}; {@code null} = from the first. */
  public static List<LostDocument> list(LocalState local, @Nullable LostDocument last, int max) {
    byte[] from = last == null ? new byte[0] : KeyGaps.after(last.key());
    return local.list(Space.LOST, new byte[0], from, max).stream()
        .map(entry -> decode(entry.key(), entry.value()))
        .toList();
  }

  static LostDocument decode(byte[] key, byte[] value) {
    var in = new ByteSource(key);
    return new LostDocument(in.text(), in.text(), new ByteSource(value).cids());
  }

  /** Returns whether the list has an entry for a document, whatever its heads. */
  public static boolean isListed(LocalState local, String collectionId, String docId) {
    return local.get(Space.LOST, new LostDocument(collectionId, docId, List.of()).key()) != null;
  }

  /** Lists the document. It keeps the heads of an earlier entry. */
  public void add(LocalState local) {
    byte[] earlier = local.get(Space.LOST, key());
    Set<Cid> all = new LinkedHashSet<>(heads);
    all.addAll(earlier == null ? List.of() : new ByteSource(earlier).cids());
    local.put(Space.LOST, key(), new ByteSink().cids(all).toBytes());
  }

  public void remove(LocalState local) {
    local.delete(Space.LOST, key());
  }

  private byte[] key() {
    return new ByteSink().text(collectionId).text(docId).toBytes();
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
