package io.defradb.embedded.sync;

import io.defradb.api.PublicApi;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A running sync of an embedded database. It connects, transfers changes and reconnects in the
 * background until it or its database is closed. Its progress is stored in the database.
 * Thread-safe.
 */
@PublicApi
public interface Sync extends AutoCloseable {
  /** Returns the current status. */
  SyncStatus status();

  /**
   * Calls a listener with the current status, and whenever the status has changed. All listeners
   * run on one background thread, and may skip a status that lasted only a moment.
   *
   * @return a handle that removes the listener
   */
  Registration onStatus(Consumer<? super SyncStatus> listener);

  /**
   * Waits until the named peers have all earlier changes of this database, and this database has
   * all earlier changes of the named and the connected peers. A Go node cannot list the documents
   * that it has created meanwhile, which the status reports. An unavailable peer is dialled at
   * once.
   *
   * @throws io.defradb.error.DefraException with the code {@code PEER_TIMEOUT} and the cause, if
   *     the time has passed, or at once with {@code NOT_DELIVERED} if everything else is done and
   *     {@link #undelivered} has a problem that waiting cannot end. The sync continues
   * @throws IllegalStateException if the sync is closed
   */
  void awaitSynced(Duration timeout) throws InterruptedException;

  /**
   * Returns the changes that are withheld or lost, which the status also lists. They stay listed,
   * also after a restart, until they are delivered after all or acknowledged.
   *
   * @throws IllegalStateException if the sync is closed
   */
  default List<UndeliveredWrites> undelivered() {
    return List.of();
  }

  /**
   * Removes entries of {@link #undelivered} from the status, until further changes are added to
   * them. It changes no document, so withheld changes are still delivered when their cause ends.
   *
   * @return the entries that were removed. An entry that has changed since it was read stays
   * @throws IllegalStateException if the sync is closed
   */
  default List<UndeliveredWrites> acknowledge(List<UndeliveredWrites> seen) {
    return List.of();
  }

  /**
   * Removes the conflicts of a collection from the status. The listeners and the resolver of a
   * typed collection do that for each conflict that they handle.
   */
  default void acknowledgeConflicts(String collection) {}

  /**
   * Fetches the documents that match a filter, also those that retention has evicted. It asks the
   * collection's keepers, or connected peers if it never had any.
   *
   * @param filter the conditions of a GraphQL filter, in JSON or as in GraphQL
   * @return the number of matching documents, which this database now has
   * @throws io.defradb.error.DefraException if no peer provides them, or with the code {@code
   *     PEER_TIMEOUT} if the time has passed. The documents that have arrived stay
   * @throws IllegalStateException if the sync is closed
   */
  long fetchWhere(String collection, String filter, Duration timeout) throws InterruptedException;

  /**
   * Brings evicted documents back from the collection's keepers, with the history that they had.
   * Documents that this database has are skipped.
   *
   * @throws io.defradb.error.DefraException if no keeper provides a document, if this database does
   *     not remember evicting it, or with the code {@code PEER_TIMEOUT} if the time has passed
   * @throws IllegalStateException if the sync is closed
   */
  void fetch(String collection, List<String> docIds, Duration timeout) throws InterruptedException;

  /** Returns the ID by which peers know this database. It stays the same after a restart. */
  String peerId();

  /**
   * Returns the addresses at which peers can dial this database, with its peer ID. It has none
   * unless it listens.
   */
  List<String> addresses();

  /**
   * Returns a hash of a collection's commits. It is equal on all peers with the same documents, and
   * {@code defradb client p2p digest} shows that of a node.
   *
   * @throws io.defradb.error.DefraException if the collection does not exist
   */
  String digest(String collection);

  /** Disconnects from all peers. Pending changes are pushed by the next sync. Idempotent. */
  @Override
  void close();

  /** A registered listener. */
  interface Registration extends AutoCloseable {
    /** Removes the listener. */
    @Override
    void close();
  }
}
