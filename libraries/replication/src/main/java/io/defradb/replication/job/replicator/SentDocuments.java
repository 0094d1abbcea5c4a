package io.defradb.replication.job.replicator;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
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
 *                                                         | optionally seq varint: its last push
 * </pre>
 */
final class SentDocuments {
  private static final int REMOVED_AT_ONCE = 10_000;

  private SentDocuments() {}

  /** Returns the entry of a document; {@code null} if the peer does not have it. */
  static @Nullable SentDocument find(
      LocalState local, @Nullable PeerId peer, String collectionId, String docId) {
    byte[] stored =
        peer == null
            ? null
            : local.get(Space.REPLICATOR, ascii(prefix(peer, collectionId) + docId));
    return stored == null ? null : decode(collectionId, docId, stored);
  }

  private static SentDocument decode(String collectionId, String docId, byte[] stored) {
    var in = new ByteSource(stored);
    return new SentDocument(collectionId, docId, in.octet() == 1, in.isAtEnd() ? 0 : in.varint());
  }

  static void put(LocalState local, PeerId peer, Collection<SentDocument> documents) {
    for (SentDocument document : documents) {
      local.put(
          Space.REPLICATOR,
          ascii(prefix(peer, document.collectionId()) + document.docId()),
          document.isUpdated()
              ? new byte[] {1}
              : new ByteSink().octet(0).varint(document.leftSeq()).toBytes());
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
        page.add(decode(id, key.substring(prefix.length), entry.value()));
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
   * @param leftSeq the end of the log when it was pushed for the last time; 0 if it is unknown
   */
  record SentDocument(String collectionId, String docId, boolean isUpdated, long leftSeq) {
    /** Creates the record of a document whose changes the peer receives. */
    SentDocument(String collectionId, String docId) {
      this(collectionId, docId, true, 0);
    }
  }
}
