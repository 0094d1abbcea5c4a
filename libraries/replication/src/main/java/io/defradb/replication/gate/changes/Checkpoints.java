package io.defradb.replication.gate.changes;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.PeerCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Relates the log of this hub to the log of another hub, so that a device keeps its progress when
 * it switches between them. {@code docs/formats/pull.md} has the rules and the encoding.
 *
 * @param collectionIds the collections that the checkpoints cover
 * @param all the oldest first
 */
public record Checkpoints(PeerId hub, List<String> collectionIds, List<Checkpoint> all) {
  static final int MAX = 64;
  private static final LocalTable<PeerId, Checkpoints> STORED =
      LocalTable.keyed(
          RecordKind.HUB_CHECKPOINTS,
          PeerCodec.KEY,
          hub ->
              new Codec<>(
                  Checkpoints::write,
                  in ->
                      new Checkpoints(
                          hub,
                          in.list(ByteSource::text),
                          in.list(
                              it -> new Checkpoint(it.prefixed(), it.prefixed(), it.prefixed())))));

  /**
   * States that the other hub has had all commits up to a position of this log.
   *
   * @param instance the run of the other hub
   * @param theirs the end of its log at that time
   */
  record Checkpoint(Bytes own, Bytes instance, Bytes theirs) {
    long seq() {
      return LogPosition.claimedSeq(own);
    }
  }

  /**
   * Records that a hub had the commits of some collections up to {@code own} when it has sent a
   * result. Other collections than before replace the earlier checkpoints.
   */
  public static void add(
      Database database, PeerId hub, List<String> collectionIds, Bytes own, CheckResult result) {
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          List<Checkpoint> all = new ArrayList<>();
          read(transaction).stream()
              .filter(it -> it.hub.equals(hub) && it.collectionIds.equals(collectionIds))
              .forEach(it -> all.addAll(it.all));
          all.add(new Checkpoint(own, result.instance(), result.position()));
          var next = new Checkpoints(hub, collectionIds, thinned(all));
          STORED.put(transaction.local(), hub, next);
        });
  }

  /** Removes the checkpoints of a hub. */
  public static void remove(Database database, PeerId hub) {
    ConflictRetry.OWN.commit(database, it -> STORED.delete(it.local(), hub));
  }

  /**
   * Bounds the checkpoints, and keeps the distance between two of them in proportion to their age.
   */
  static List<Checkpoint> thinned(List<Checkpoint> all) {
    if (all.size() <= MAX) {
      return all;
    }
    long newest = all.getLast().seq();
    int needless =
        IntStream.range(1, all.size() - 1)
            .boxed()
            .min(
                Comparator.comparingDouble(i ->
                    (all.get(i + 1).seq() - all.get(i - 1).seq())
                        / (1.0 + Math.abs(newest - all.get(i).seq()))))
            .orElseThrow();
    return IntStream.range(0, all.size()).filter(i -> i != needless).mapToObj(all::get).toList();
  }

  /** Returns the checkpoints of each other hub. */
  static List<Checkpoints> read(Transaction transaction) {
    return STORED.values(transaction.local());
  }

  /**
   * Returns the entry of this log up to which a client has the commits, because it has pulled them
   * from the other hub; 0 if no checkpoint of that run precedes the position.
   */
  long covered(PullPosition position, Transaction transaction) {
    long pulled = LogPosition.claimedSeq(position.log());
    return all.stream()
        .filter(it -> it.instance.equals(position.instance()))
        .filter(it -> LogPosition.claimedSeq(it.theirs) <= pulled)
        .reduce((earlier, later) -> later)
        .map(it -> LogPosition.seq(it.own, transaction.log()))
        .orElse(0L);
  }

  /** Returns a position at which the other hub has had the commits up to an entry of this log. */
  Optional<Bytes> copy(long seq, Transaction transaction) {
    Checkpoint newest = all.getLast();
    return LogPosition.seq(newest.own, transaction.log()) >= seq
        ? Optional.of(newest.theirs)
        : Optional.empty();
  }

  private void write(ByteSink out) {
    out.varint(collectionIds.size());
    collectionIds.forEach(out::text);
    out.varint(all.size());
    all.forEach(it -> out.prefixed(it.own).prefixed(it.instance).prefixed(it.theirs));
  }
}
