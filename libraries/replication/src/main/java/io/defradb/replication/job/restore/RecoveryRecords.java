package io.defradb.replication.job.restore;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import java.util.Comparator;
import java.util.Optional;

/**
 * The positions of recovery, in the space of replicators. There is one of each kind, and one for
 * each target. They name no collection or document, so a drop or an erasure leaves them. A restore
 * sets them back with the log, which makes recovery repeat its work.
 *
 * <pre>
 * 'h' | peer ID text                                        -> position in the target's log
 * 'h' | peer ID text | '/' | count of predecessors | '/' | scope -> the same for a replacing device
 * 'b' -> seq varint: the end of the log at the first start since the last recovery
 * 'e' -> seq varint: a member has examined its log up to here | {@link RestorePoint}
 * 't' -> seq varint: the creations of keys are examined up to here
 * </pre>
 */
record RecoveryRecords(LocalState local) {
  private static final LocalTable<String, Bytes> TARGETS =
      LocalTable.of(RecordKind.RECOVERY_TARGET, Codec.UTF8, Codec.BYTES);
  private static final LocalValue<Long> FIRST_START =
      LocalValue.of(RecordKind.RECOVERY_POSITION, 'b', Codec.VARINT);
  private static final LocalValue<Bytes> MEMBER =
      LocalValue.of(RecordKind.RECOVERY_POSITION, 'e', Codec.BYTES);
  private static final LocalValue<Long> CREATIONS =
      LocalValue.of(RecordKind.RECOVERY_POSITION, 't', Codec.VARINT);

  /** Returns the position up to which this node has all commits that a target has from it. */
  Bytes position(PeerId peer, RecoveryState.Scope scope) {
    return TARGETS.get(local, key(peer, scope)).orElse(Bytes.EMPTY);
  }

  /** Sets the position in a target's log, and removes those for former sets of predecessors. */
  void setPosition(PeerId peer, RecoveryState.Scope scope, Bytes position) {
    TARGETS.startingWith(Codec.UTF8, peer + "/").clear(local);
    TARGETS.put(local, key(peer, scope), position);
  }

  /**
   * Returns the newest position in the log of any target. This node has lost no commit that is
   * older, so a hub that it meets for the first time need not list all that it has ever signed.
   */
  Bytes newestPosition() {
    return TARGETS.values(local).stream()
        .max(Comparator.comparing(LogPosition::time))
        .orElse(Bytes.EMPTY);
  }

  boolean hasPredecessors() {
    return TARGETS.keys(local).stream().anyMatch(key -> key.contains("/"));
  }

  private static String key(PeerId peer, RecoveryState.Scope scope) {
    String suffix = scope.isOwn() ? "" : "/" + scope.predecessors().size() + "/" + scope.number();
    return peer + suffix;
  }

  /** Returns the end of the log at the first start since the last recovery. */
  Optional<Long> firstStart() {
    return FIRST_START.get(local);
  }

  void setFirstStart(long seq) {
    FIRST_START.set(local, seq);
  }

  void removeFirstStart() {
    FIRST_START.delete(local);
  }

  /** Returns a member's position in its own log, followed by its {@link RestorePoint}. */
  Optional<ByteSource> member() {
    return MEMBER.get(local).map(it -> new ByteSource(it.unsafeArray()));
  }

  void setMember(long examinedSeq, RestorePoint point) {
    MEMBER.set(local, Bytes.wrap(point.write(new ByteSink().varint(examinedSeq)).toBytes()));
  }

  long examinedCreations() {
    return CREATIONS.get(local).orElse(0L);
  }

  void setExaminedCreations(long seq) {
    CREATIONS.set(local, seq);
  }
}
