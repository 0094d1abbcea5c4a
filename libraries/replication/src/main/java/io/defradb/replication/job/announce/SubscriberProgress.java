package io.defradb.replication.job.announce;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.libp2p.peer.PeerId;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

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
  static final int PEERS_MAX = 1000;

  private static final int VERSION = 1;

  SubscriberProgress {
    lacking = Set.copyOf(lacking);
  }

  /** Returns the stored progress. An unknown subscriber is assumed to have everything. */
  static SubscriberProgress read(Transaction transaction, PeerId peer) {
    long newest = transaction.log().newestSeq();
    byte[] stored = transaction.local().get(Space.REPLICATOR, key(peer.toString()));
    SubscriberProgress known = stored == null ? null : decode(stored);
    return known == null || known.seq > newest // of a store that was replaced by a backup
        ? new SubscriberProgress(newest, Set.of())
        : known;
  }

  void write(Database database, PeerId peer) {
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          LocalState local = transaction.local();
          byte[] key = key(peer.toString());
          if (local.get(Space.REPLICATOR, key) == null
              && local.count(Space.REPLICATOR, key("")) >= PEERS_MAX) {
            removeOldest(local);
          }
          local.put(Space.REPLICATOR, key, encode());
        });
  }

  private static void removeOldest(LocalState local) {
    local.list(Space.REPLICATOR, key("")).stream()
        .min(Comparator.comparingLong(entry -> seqOf(entry.value())))
        .ifPresent(oldest -> local.delete(Space.REPLICATOR, oldest.key()));
  }

  private static long seqOf(byte[] stored) {
    SubscriberProgress progress = decode(stored);
    return progress == null ? 0 : progress.seq;
  }

  private byte[] encode() {
    var out = new ByteSink().octet(VERSION).varint(seq).varint(lacking.size());
    new TreeSet<>(lacking).forEach(out::text);
    return out.toBytes();
  }

  /** Returns {@code null} for a record of another version. */
  private static @Nullable SubscriberProgress decode(byte[] stored) {
    var in = new ByteSource(stored);
    if (in.octet() != VERSION) {
      return null;
    }
    return new SubscriberProgress(in.varint(), Set.copyOf(in.list(ByteSource::text)));
  }

  private static byte[] key(String peer) {
    return ("f" + peer).getBytes(StandardCharsets.US_ASCII);
  }
}
