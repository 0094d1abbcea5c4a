package io.defradb.replication;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.LogReader;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;

/**
 * The state of a keeper at a confirmation. The peer stores it and sends it with its next request,
 * so that the keeper can tell whether the confirmation is void. It is encoded as its two parts in
 * sequence.
 *
 * @param end the {@link LogPosition} of the end of the keeper's log; empty if there is no position
 * @param removals counters that change with each truncation and drop of the collection; empty if
 *     there has been neither
 */
public record KeeperPosition(Bytes end, Bytes removals) {
  /** Returns this node's position for a collection. */
  public static KeeperPosition current(Transaction transaction, String collectionId) {
    LogReader log = transaction.log();
    return new KeeperPosition(
        LogPosition.after(log.newestSeq(), log), removals(transaction, collectionId));
  }

  private static Bytes removals(Transaction transaction, String collectionId) {
    Catalog catalog = transaction.catalog();
    long dropped = catalog.removedUpTo().getOrDefault(collectionId, 0L);
    long steps =
        catalog
            .activeById(collectionId)
            .map(it -> new Forgotten(transaction, it).truncationSteps())
            .orElse(0L);
    return dropped == 0 && steps == 0
        ? Bytes.EMPTY
        : Bytes.wrap(new ByteSink().varint(dropped).varint(steps).toBytes());
  }

  /** Decodes any bytes. A log position that is too short is padded with zeros. */
  public static KeeperPosition decode(Bytes encoded) {
    return new KeeperPosition(
        encoded.isEmpty() ? Bytes.EMPTY : encoded.slice(0, LogPosition.BYTES),
        encoded.slice(Math.min(encoded.length(), LogPosition.BYTES), encoded.length()));
  }

  /** Returns the bytes that the peer stores; empty if there is no position. */
  public Bytes encode() {
    return end.isEmpty()
        ? Bytes.EMPTY
        : Bytes.wrap(
            ByteBuffer.allocate(end.length() + removals.length())
                .put(end.unsafeArray())
                .put(removals.unsafeArray())
                .array());
  }

  /** Returns whether this node was restored to before this position. */
  public boolean isOfOtherLog(LogReader log) {
    return !end.isEmpty() && LogPosition.seq(end, log) == 0;
  }

  /** Returns whether the collection was truncated or dropped between two positions. */
  public boolean hasOtherRemovals(KeeperPosition current) {
    return !end.isEmpty() && !removals.equals(current.removals);
  }
}
