package io.defradb.replication.job.follow;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Stores what links to peers need after a restart, in the database's local state. {@code
 * docs/formats/pull.md} lists the keys. Thread-safe.
 */
public record SyncRecords(Database database) {
  /** Beyond this number, another peer loses its position, and lists all its documents again. */
  private static final int POSITIONS_MAX = 1024;

  private static final String POSITION = "p";
  private static final String TRUNCATION = "t";
  private static final String FIRST_LISTED = "f";

  /** Returns the position in a peer's changes; empty = the beginning. */
  Bytes position(PeerId peer) {
    return get(POSITION + peer);
  }

  void setPosition(PeerId peer, Bytes position) {
    Bytes stored = position(peer);
    if (stored.isEmpty()) {
      keys(POSITION).stream().skip(POSITIONS_MAX - 1).forEach(this::delete);
    }
    if (!stored.equals(position)) {
      put(POSITION + peer, position);
    }
  }

  /** Removes the position in a peer's changes. */
  public void forgetPosition(PeerId peer) {
    delete(POSITION + peer);
  }

  /** Returns the second of the last truncation that the positions account for; 0 = none. */
  long truncatedAt() {
    Bytes stored = get(TRUNCATION);
    return stored.isEmpty() ? 0 : Long.parseLong(stored.toUtf8());
  }

  /** Removes all positions, because a truncation has removed documents that they cover. */
  void noteTruncation(long epochSecond) {
    keys(POSITION).forEach(this::delete);
    put(TRUNCATION, Bytes.utf8(Long.toString(epochSecond)));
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
  public Optional<Cid> firstListed(String collectionId) {
    var in = new ByteSource(get(FIRST_LISTED + collectionId).toArray());
    return in.isAtEnd() ? Optional.empty() : Optional.of(in.cid());
  }

  /** Keeps the commit of an earlier list, whose documents this node has too. */
  void noteFirstListed(String collectionId, Cid commit) {
    if (firstListed(collectionId).isEmpty()) {
      put(FIRST_LISTED + collectionId, Bytes.wrap(new ByteSink().cid(commit).toBytes()));
    }
  }

  /** Returns the value of a key; empty if it has none. */
  public Bytes get(String key) {
    try (Transaction transaction = database.begin(true)) {
      byte[] value = transaction.local().get(Space.SYNC, encode(key));
      return value == null ? Bytes.EMPTY : Bytes.wrap(value);
    }
  }

  /** Returns the keys that begin with a prefix, sorted. */
  public List<String> keys(String prefix) {
    try (Transaction transaction = database.begin(true)) {
      return transaction.local().list(Space.SYNC, encode(prefix)).stream()
          .map(entry -> new String(entry.key(), StandardCharsets.UTF_8))
          .toList();
    }
  }

  /** Stores a value. */
  public void put(String key, Bytes value) {
    ConflictRetry.OWN.commit(
        database, it -> it.local().put(Space.SYNC, encode(key), value.toArray()));
  }

  /** Removes a value, if it exists. */
  public void delete(String key) {
    ConflictRetry.OWN.commit(database, it -> it.local().delete(Space.SYNC, encode(key)));
  }

  private static byte[] encode(String key) {
    return key.getBytes(StandardCharsets.UTF_8);
  }
}
