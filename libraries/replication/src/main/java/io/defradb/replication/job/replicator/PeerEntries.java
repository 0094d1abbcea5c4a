package io.defradb.replication.job.replicator;

import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.RecordKind;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.PeerCodec;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.ProblemCodec;
import java.util.List;
import java.util.Optional;

/**
 * The lists that a replicator stores for its peer. Their key is a DocID, or a collection ID for the
 * collection's own commits.
 */
final class PeerEntries {
  /**
   * The peer has not acknowledged the newest heads. The value is the replicator's position before
   * the unacknowledged commits, and is empty in older records.
   */
  static final GroupedTable<PeerId, String, Optional<Long>> PENDING =
      of(
          RecordKind.PENDING_PUSH,
          new Codec<>(
              (it, out) -> it.ifPresent(out::varint),
              in -> in.isAtEnd() ? Optional.empty() : Optional.of(in.varint())));

  /** The peer rejects the newest heads. */
  static final GroupedTable<PeerId, String, Boolean> REJECTED =
      of(RecordKind.REJECTED_PUSH, Codec.EMPTY);

  /** The peer has stored the commits and has not applied them. */
  static final GroupedTable<PeerId, String, Boolean> UNAPPLIED =
      of(RecordKind.UNAPPLIED_PUSH, Codec.EMPTY);

  /** The problems that the status lists. */
  static final GroupedTable<PeerId, String, List<Problem>> PROBLEMS =
      of(RecordKind.PUSH_PROBLEM, Codec.BYTES.map(ProblemCodec::decode, ProblemCodec::encode));

  /** The lost writes that the account has not examined yet. */
  static final GroupedTable<PeerId, String, List<Problem>> LOST_WRITES =
      of(RecordKind.UNEXAMINED_LOSS, Codec.BYTES.map(ProblemCodec::decode, ProblemCodec::encode));

  /** The filter of a collection's scope; empty if nothing is shared, absent if all is. */
  static final GroupedTable<PeerId, String, String> SCOPES =
      of(RecordKind.PUSHED_SCOPE, Codec.UTF8);

  private PeerEntries() {}

  static void clear(LocalState local, PeerId peer) {
    List.of(PENDING, REJECTED, UNAPPLIED, PROBLEMS, LOST_WRITES, SCOPES)
        .forEach(list -> list.of(peer).clear(local));
  }

  private static <V> GroupedTable<PeerId, String, V> of(RecordKind kind, Codec<V> values) {
    return GroupedTable.of(kind, PeerCodec.GROUP, Codec.UTF8, values);
  }
}
