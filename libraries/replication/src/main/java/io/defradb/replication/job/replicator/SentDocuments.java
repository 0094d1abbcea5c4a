package io.defradb.replication.job.replicator;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Persists which documents filtered replication has pushed to each peer, so that the peer is
 * notified when one stops matching the filter or is deleted. The entries are in the node's local
 * state.
 *
 * <pre>
 * 'd' | peer ID text | 00 | collection ID | 00 | DocID -> 01: the peer receives its changes
 *                                                         00: it has ceased to match
 *                                                         | optionally seq varint: its last push
 * </pre>
 */
final class SentDocuments {
  private static final int REMOVED_AT_ONCE = 10_000;

  private static final GroupedTable<List<String>, String, Map.Entry<Boolean, Long>> SENT =
      GroupedTable.of(
          RecordKind.SENT_DOCUMENT,
          Codec.NAMES,
          Codec.UTF8,
          new Codec<>(
              (it, out) -> {
                out.bool(it.getKey());
                if (!it.getKey()) {
                  out.varint(it.getValue());
                }
              },
              in -> Map.entry(in.bool(), in.isAtEnd() ? 0L : in.varint())));

  private SentDocuments() {}

  /** Returns the entry of a document; {@code null} if the peer does not have it. */
  static @Nullable SentDocument find(
      LocalState local, @Nullable PeerId peer, String collectionId, String docId) {
    return peer == null
        ? null
        : of(peer, collectionId)
            .get(local, docId)
            .map(it -> new SentDocument(collectionId, docId, it.getKey(), it.getValue()))
            .orElse(null);
  }

  static void put(LocalState local, PeerId peer, Collection<SentDocument> documents) {
    documents.forEach(
        it -> of(peer, it.collectionId).put(local, it.docId, Map.entry(it.isUpdated, it.leftSeq)));
  }

  static void delete(LocalState local, PeerId peer, String collectionId, DocId docId) {
    of(peer, collectionId).delete(local, docId.text());
  }

  /** Gives a peer the entries that another peer has in a snapshot, in several transactions. */
  static void copy(Database database, LocalState snapshot, PeerId from, PeerId to, String id) {
    of(from, id)
        .forEachPage(
            snapshot,
            REMOVED_AT_ONCE,
            page ->
                ConflictRetry.OWN.commit(
                    database,
                    it ->
                        page.forEach((docId, value) -> of(to, id).put(it.local(), docId, value))));
  }

  /** Removes the documents of some collections, in several transactions. */
  static void remove(Database database, PeerId peer, Collection<String> collectionIds) {
    for (String collectionId : collectionIds) {

      boolean isMore = true;
      while (isMore) {
        isMore = ConflictRetry.OWN.run(() -> removeSome(database, of(peer, collectionId)));
      }
    }
  }

  private static boolean removeSome(Database database, LocalTable<?, ?> table) {
    try (Transaction transaction = database.begin(false)) {
      int removed = table.deleteFirst(transaction.local(), REMOVED_AT_ONCE);
      transaction.commit();
      return removed == REMOVED_AT_ONCE;
    }
  }

  private static LocalTable<String, Map.Entry<Boolean, Long>> of(PeerId peer, String collectionId) {
    return SENT.of(List.of(peer.toString(), collectionId));
  }

  /**
   * A record that a replicator with a document filter has pushed a given document to its peer, and
   * whether the peer still receives that document's changes.
   *
   * @param isUpdated whether the peer receives its changes; false after it has ceased to match
   * @param leftSeq the end of the log when it was pushed for the last time; 0 if it is unknown
   */
  record SentDocument(String collectionId, String docId, boolean isUpdated, long leftSeq) {
    /** Creates the record of a document whose changes the peer receives. */
    SentDocument(String collectionId, String docId) {
      this(collectionId, docId, true, 0);
    }
  }
}
