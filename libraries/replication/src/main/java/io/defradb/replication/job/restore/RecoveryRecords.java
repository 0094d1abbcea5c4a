package io.defradb.replication.job.restore;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import java.util.Comparator;
import java.util.List;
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
  private static final String TARGET = "h";
  private static final byte[] FIRST_START = {'b'};
  private static final byte[] MEMBER = {'e'};
  private static final byte[] CREATIONS = {'t'};

  /** Returns the position up to which this node has all commits that a target has from it. */
  Bytes position(PeerId peer, RecoveryState.Scope scope) {
    byte[] position = local.get(Space.REPLICATOR, key(peer, scope));
    return position == null ? Bytes.EMPTY : Bytes.wrap(position);
  }

  /** Sets the position in a target's log, and removes those of former scopes. */
  void setPosition(PeerId peer, RecoveryState.Scope scope, Bytes position) {
    list(TARGET + peer + "/").forEach(old -> local.delete(Space.REPLICATOR, old.key()));
    local.put(Space.REPLICATOR, key(peer, scope), position.unsafeArray());
  }

  /**
   * Returns the newest position in the log of any target. This node has lost no commit that is
   * older, so a hub that it meets for the first time need not list all that it has ever signed.
   */
  Bytes newestPosition() {
    return list(TARGET).stream()
        .map(entry -> Bytes.wrap(entry.value()))
        .max(Comparator.comparing(LogPosition::time))
        .orElse(Bytes.EMPTY);
  }

  boolean hasPredecessors() {
    return list(TARGET).stream().anyMatch(it -> Bytes.wrap(it.key()).toUtf8().contains("/"));
  }

  private List<LocalState.Entry> list(String prefix) {
    return local.list(Space.REPLICATOR, Bytes.utf8(prefix).toArray());
  }

  private static byte[] key(PeerId peer, RecoveryState.Scope scope) {
    String suffix = scope.isOwn() ? "" : "/" + scope.predecessors().size() + "/" + scope.number();
    return Bytes.utf8(TARGET + peer + suffix).toArray();
  }

  /** Returns the end of the log at the first start since the last recovery. */
  Optional<Long> firstStart() {
    return read(FIRST_START).map(ByteSource::varint);
  }

  void setFirstStart(long seq) {
    local.put(Space.REPLICATOR, FIRST_START, new ByteSink().varint(seq).toBytes());
  }

  void removeFirstStart() {
    local.delete(Space.REPLICATOR, FIRST_START);
  }

  /** Returns a member's position in its own log, followed by its {@link RestorePoint}. */
  Optional<ByteSource> member() {
    return read(MEMBER);
  }

  void setMember(long examinedSeq, RestorePoint point) {
    local.put(Space.REPLICATOR, MEMBER, point.write(new ByteSink().varint(examinedSeq)).toBytes());
  }

  long examinedCreations() {
    return read(CREATIONS).map(ByteSource::varint).orElse(0L);
  }

  void setExaminedCreations(long seq) {
    local.put(Space.REPLICATOR, CREATIONS, new ByteSink().varint(seq).toBytes());
  }

  private Optional<ByteSource> read(byte[] key) {
    return Optional.ofNullable(local.get(Space.REPLICATOR, key)).map(ByteSource::new);
  }
}
