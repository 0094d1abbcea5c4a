package io.defradb.replication.job.follow;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.PeerCodec;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Stores what links to peers need after a restart, in the database's local state. {@code
 * docs/formats/pull.md} lists the keys. Thread-safe.
 */
public record SyncRecords(Database database) {
  /** Beyond this number, another peer loses its position, and lists all its documents again. */
  private static final int POSITIONS_MAX = RecordKind.PULL_POSITION.max();

  private static final LocalTable<PeerId, Bytes> POSITIONS =
      LocalTable.of(RecordKind.PULL_POSITION, PeerCodec.KEY, Codec.BYTES);
  private static final LocalValue<Long> TRUNCATION =
      LocalValue.of(RecordKind.PULL_TRUNCATION, Codec.UTF8.map(Long::valueOf, Object::toString));

  /** By the number of the collection's truncation steps, because a truncation voids the commit. */
  private static final GroupedTable<Integer, Long, Cid> FIRST_LISTED =
      GroupedTable.byCollection(RecordKind.FIRST_PULLED, Codec.VARINT, Codec.CID);

  /** Returns the position in a peer's changes; empty = the beginning. */
  Bytes position(PeerId peer) {
    return database.read(it -> POSITIONS.get(it.local(), peer)).orElse(Bytes.EMPTY);
  }

  void setPosition(PeerId peer, Bytes position) {
    if (!position(peer).equals(position)) {
      write(local -> {
        if (!POSITIONS.contains(local, peer)) {
          POSITIONS.keys(local).stream()
              .skip(POSITIONS_MAX - 1)
              .forEach(it -> POSITIONS.delete(local, it));
        }
        POSITIONS.put(local, peer, position);
      });
    }
  }

  /** Removes the position in a peer's changes. */
  public void forgetPosition(PeerId peer) {
    write(local -> POSITIONS.delete(local, peer));
  }

  /** Returns the second of the last truncation that the positions account for; 0 = none. */
  long truncatedAt() {
    return database.read(it -> TRUNCATION.get(it.local())).orElse(0L);
  }

  /** Removes all positions, because a truncation has removed documents that they cover. */
  void noteTruncation(long epochSecond) {
    write(local -> {
      POSITIONS.clear(local);
      TRUNCATION.set(local, epochSecond);
    });
  }

  /** Keeps {@link Forgotten#untilPulled} current after a page. */
  void notePull(List<CollectionVersion> collections, boolean isCaughtUp) {
    Function<Transaction, List<Forgotten>> unnoted =
        transaction ->
            collections.stream()
                .filter(it -> !transaction.catalog().isRemoved(it.collectionId()))
                .map(it -> new Forgotten(transaction, it))
                .filter(it -> it.isPullUnnoted(isCaughtUp))
                .toList();
    if (!database.read(unnoted).isEmpty()) {
      ConflictRetry.OWN.commit(database, it -> unnoted.apply(it).forEach(Forgotten::notePull));
    }
  }

  /** Returns the commit at which a collection began, if older documents were left out. */
  public static Optional<Cid> firstListed(Transaction transaction, CollectionVersion collection) {
    return FIRST_LISTED
        .of(transaction.catalog().shortId(collection.collectionId()))
        .get(transaction.local(), new Forgotten(transaction, collection).truncationSteps());
  }

  /** Keeps the commit of an earlier list, whose documents this node has too. */
  void noteFirstListed(CollectionVersion collection, Cid commit) {
    ConflictRetry.OWN.commit(
        database,
        it -> {
          if (firstListed(it, collection).isEmpty()) {
            LocalTable<Long, Cid> table =
                FIRST_LISTED.of(it.catalog().shortId(collection.collectionId()));
            table.clear(it.local());
            table.put(it.local(), new Forgotten(it, collection).truncationSteps(), commit);
          }
        });
  }

  private void write(Consumer<LocalState> change) {
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          transaction.markRepeatable(); // an older position only repeats a pull
          change.accept(transaction.local());
        });
  }
}
