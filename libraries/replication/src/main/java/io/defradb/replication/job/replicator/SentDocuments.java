package io.defradb.replication.job.replicator;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Persists which documents filtered replication has pushed to each peer, so that the peer is
 * notified when one stops matching the filter or is deleted. The entries are in the node's local
 * state.
 *
 * <pre>
 * 'd' | peer ID text | 00 | collection ID | 00 | DocID -> 01: the peer receives its changes
 *                                                         00: it has ceased to match
 * </pre>
 */
final class SentDocuments {
  private static final int REMOVED_AT_ONCE = 10_000;

  private SentDocuments() {}

  /** Returns the entry of a document; {@code null} if the peer does not have it. */
  static @Nullable SentDocument find(
      LocalState local, PeerId peer, String collectionId, String docId) {
    byte[] stored = local.get(Space.REPLICATOR, ascii(prefix(peer, collectionId) + docId));
    return stored == null ? null : new SentDocument(collectionId, docId, stored[0] == 1);
  }

  static void put(LocalState local, PeerId peer, Collection<SentDocument> documents) {
    for (SentDocument document : documents) {
      local.put(
          Space.REPLICATOR,
          ascii(prefix(peer, document.collectionId()) + document.docId()),
          new byte[] {(byte) (document.isUpdated() ? 1 : 0)});
    }
  }

  static void delete(LocalState local, PeerId peer, String collectionId, DocId docId) {
    local.delete(Space.REPLICATOR, ascii(prefix(peer, collectionId) + docId.text()));
  }

  /** Gives a peer the entries that another peer has in a snapshot, in several transactions. */
  static void copy(Database database, LocalState snapshot, PeerId from, PeerId to, String id) {
    byte[] prefix = ascii(prefix(from, id));
    byte[] next = prefix;
    while (true) {
      List<SentDocument> page = new ArrayList<>();
      for (LocalState.Entry entry :
          snapshot.list(Space.REPLICATOR, prefix, next, REMOVED_AT_ONCE)) {
        String key = new String(entry.key(), StandardCharsets.US_ASCII);
        page.add(new SentDocument(id, key.substring(prefix.length), entry.value()[0] == 1));
        next = ascii(key + '\0');
      }
      if (page.isEmpty()) {
        return;
      }
      ConflictRetry.OWN.commit(database, transaction -> put(transaction.local(), to, page));
    }
  }

  /** Removes the documents of some collections, in several transactions. */
  static void remove(Database database, PeerId peer, Collection<String> collectionIds) {
    for (String collectionId : collectionIds) {
      byte[] prefix = ascii(prefix(peer, collectionId));
      boolean isMore = true;
      while (isMore) {
        isMore = ConflictRetry.OWN.run(() -> removeSome(database, prefix));
      }
    }
  }

  private static boolean removeSome(Database database, byte[] prefix) {
    try (Transaction transaction = database.begin(false)) {
      LocalState local = transaction.local();
      List<LocalState.Entry> some = local.list(Space.REPLICATOR, prefix, REMOVED_AT_ONCE);
      some.forEach(entry -> local.delete(Space.REPLICATOR, entry.key()));
      transaction.commit();
      return some.size() == REMOVED_AT_ONCE;
    }
  }

  private static String prefix(PeerId peer, String collectionId) {
    return "d" + peer + '\0' + collectionId + '\0';
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * A record that a replicator with a document filter has pushed a given document to its peer, and
   * whether the peer still receives that document's changes.
   *
   * @param isUpdated whether the peer receives its changes; false after it has ceased to match
   */
  record SentDocument(String collectionId, String docId, boolean isUpdated) {}
}
