package io.defradb.replication.job.announce;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.PeerCodec;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A stored checkpoint of which of this node's changes a subscribing peer has received, so that
 * pushing missed changes can resume after a disconnection or restart. Stored in the node's local
 * state.
 *
 * <pre>
 * 'f' | peer ID text -> 01 | seq varint | count varint, (DocID text or collection ID text)*
 * </pre>
 *
 * @param seq the last log entry that was compared with the subscriber's documents
 * @param lacking the changed documents and collections up to that entry whose newest heads the
 *     subscriber has not acknowledged
 */
record SubscriberProgress(long seq, Set<String> lacking) {
  /** Maximum number of stored subscribers. Beyond it, the one with the oldest entry is removed. */
  static final int PEERS_MAX = RecordKind.SUBSCRIBER_PROGRESS.max();

  private static final LocalTable<PeerId, Optional<SubscriberProgress>> PROGRESS =
      LocalTable.of(
          RecordKind.SUBSCRIBER_PROGRESS,
          PeerCodec.KEY,
          Codec.VARINT
              .and(Codec.TEXTS)
              .map(
                  it -> new SubscriberProgress(it.getKey(), Set.copyOf(it.getValue())),
                  it -> Map.entry(it.seq, it.lacking.stream().sorted().toList()))
              .ifVersion(1));

  SubscriberProgress {
    lacking = Set.copyOf(lacking);
  }

  /** Returns the stored progress. An unknown subscriber is assumed to have everything. */
  static SubscriberProgress read(Transaction transaction, PeerId peer) {
    long newest = transaction.log().newestSeq();
    SubscriberProgress known =
        PROGRESS.get(transaction.local(), peer).flatMap(it -> it).orElse(null);
    return known == null || known.seq > newest // of a store that was replaced by a backup
        ? new SubscriberProgress(newest, Set.of())
        : known;
  }

  void write(Database database, PeerId peer) {
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          LocalState local = transaction.local();
          if (!PROGRESS.contains(local, peer)) {
            PROGRESS.makeRoom(local, PEERS_MAX, it -> it.map(SubscriberProgress::seq).orElse(0L));
          }
          PROGRESS.put(local, peer, Optional.of(this));
        });
  }
}
