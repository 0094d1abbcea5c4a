package io.defradb.replication.job.replicator;

import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.RecordKind;
import io.defradb.libp2p.peer.PeerId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How far a collection was pushed to a peer before its replicator was deleted, or began to push the
 * existing documents again. It is stored until these documents were pushed.
 *
 * <pre>
 * 'a' | peer ID text | collection ID text -> confirmedSeq varint | pushedSeq varint
 * </pre>
 *
 * @param confirmedSeq the peer has received all commits up to this log position
 * @param pushedSeq the peer may have received commits up to this log position
 */
record EarlierPush(long confirmedSeq, long pushedSeq) {
  private static final GroupedTable<String, String, EarlierPush> PUSHES =
      GroupedTable.of(
          RecordKind.EARLIER_PUSH,
          Codec.TEXT,
          Codec.TEXT,
          new Codec<>(
              (it, out) -> out.varint(it.confirmedSeq).varint(it.pushedSeq),
              in -> new EarlierPush(in.varint(), in.varint())));

  static Optional<EarlierPush> read(LocalState local, PeerId peer, String collectionId) {
    return PUSHES.of(peer.toString()).get(local, collectionId);
  }

  /** Follows a change of a replicator. Call it before the change is written. */
  static void update(
      Transaction transaction,
      PeerId peer,
      ReplicatorState before,
      @Nullable ReplicatorState after) {
    for (String id : before.collectionIds()) {
      String next = after == null || !after.covers(id, null) ? "" : after.backfill().get(id);
      if (next == null && before.backfill().containsKey(id)) {
        PUSHES.of(peer.toString()).delete(transaction.local(), id);
      } else if ("".equals(next) && before.hasPushed(id)) {
        boolean isRemoved = after == null || !after.covers(id, null);
        long confirmed = isRemoved ? confirmedSeq(transaction, peer, before, id) : 0;
        long earlier =
            read(transaction.local(), peer, id).map(EarlierPush::confirmedSeq).orElse(0L);
        PUSHES
            .of(peer.toString())
            .put(
                transaction.local(),
                id,
                new EarlierPush(Math.max(earlier, confirmed), before.position(id)));
      }
    }
  }

  /** Returns 0 if a filter or a policy may have held documents back. */
  private static long confirmedSeq(
      Transaction transaction, PeerId peer, ReplicatorState state, String collectionId) {
    boolean isWhole =
        !state.isFiltered(collectionId)
            && transaction
                .catalog()
                .activeById(collectionId)
                .filter(it -> it.policy() == null)
                .isPresent();
    return isWhole
        ? new UnconfirmedDocuments(transaction, peer, state).confirmedSeq(collectionId)
        : 0;
  }
}
