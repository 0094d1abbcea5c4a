package io.defradb.db;

import io.defradb.db.retention.marker.Markers;
import io.defradb.storage.DigestMask;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Transactional key-value storage for node-local data that is never replicated. Reads see the
 * transaction's snapshot and its own writes and take part in the conflict check; writes are stored
 * in the same batch as the commits. Each {@code Space} has its own keys.
 */
public interface LocalState {
  /** A namespace of keys; its number is stored. */
  enum Space {
    /** Positions up to which partitions of external sources have been applied. */
    INGEST_POSITION(1),
    /** The highest known generation of each document that is identified by a business key. */
    GENERATION(2),
    /** Registered consumers of the change feed. */
    FEED_CONSUMER(3),
    /** Commits that wait for blocks or keys before they can be applied. */
    MERGE_WANT(4),
    /** Targets that this node pushes to, and the progress of each. */
    REPLICATOR(5),
    /** Collections and documents that this node subscribes to. */
    SUBSCRIPTION(6),
    /** Rows of materialized views. */
    VIEW_ROW(7),
    /** Access control: policies, and relations of actors to documents and to the node. */
    ACCESS(8),
    /** Changes of fields that arrived before their collection had the field. */
    LATE_FIELD(9),
    /** Sums of the heads of large collections, by which nodes compare their documents. */
    HEAD_SUM(10),
    /** The external tables that are written to each collection, with their keys and columns. */
    INGEST_SOURCE(11),
    /** The peer key of an embedded database, and its positions in the logs of its peers. */
    SYNC(12),
    /** The signed records of the node's fleet, and a hub's members and invitations. */
    FLEET(13),
    /** Positions in the rights of peers, and received changes that may be accepted later. */
    RIGHTS(14),
    /** The state that connectors store on a hub in order to continue at another hub. */
    HUB(15),
    /** The sorted entries of indexes. They are written outside of transactions. */
    INDEX_ORDER(16),
    /** Retention policies and their progress, and the floors of the change feed. */
    RETENTION(17),
    /** The cuts in the histories of documents. */
    HISTORY_CUT(Markers.CUT_SPACE),
    /** The erased documents. */
    ERASED(Markers.ERASED_SPACE),
    /** Orders to erase documents, their receipts, and the peers that they concern. */
    ERASURE(24),
    /** The keys of the values of secret fields, and the list of the missing keys. */
    FIELD_KEY(25),
    /** The name of the {@link ExternalAccess}, and what it has seen of each document. */
    EXTERNAL_ACCESS(27),
    /** The changes that restores from backups have made to the log. */
    RESTORE(29),
    /** The API keys and roles of the HTTP API. */
    LOGIN(30),
    /** The documents that a repair has not recovered yet. */
    LOST(33),
    /** The last batch of each client that writes offline. */
    CLIENT_RECEIPT(44),
    /** The accepted writes that are withheld or lost. */
    ACCOUNT(45),
    /** The topics in which source connectors have published each collection. */
    PUBLICATION(50),
    /** The number of version switches of each collection that have changed its documents. */
    VERSION_SWITCH(51),
    /** The actors that have lost the right to read each document. */
    FORMER_READER(52),
    /** The dropped collections that have never evicted documents. */
    PLAIN_DROP(53),
    /** The conflicts of an embedded database that its application has not seen. */
    UNSEEN_CONFLICT(60),
    /** The session at an MQTT broker, and the messages that were rejected. */
    MQTT(61),
    /** The peers that an administrator has admitted, with their collections. */
    ADMITTED(62);

    private final int number;

    Space(int number) {
      this.number = number;
    }

    /** Returns the stored number, 1 to 127. */
    public int number() {
      return number;
    }
  }

  /** Returns the mask for the digests of blocks in keys. */
  default DigestMask mask() {
    return DigestMask.NONE;
  }

  byte @Nullable [] get(Space space, byte[] key);

  void put(Space space, byte[] key, byte[] value);

  void delete(Space space, byte[] key);

  /**
   * Returns all entries whose key begins with {@code prefix}, in key order, including the
   * transaction's own writes.
   */
  default List<Entry> list(Space space, byte[] prefix) {
    return list(space, prefix, Integer.MAX_VALUE);
  }

  /** Returns at most the first {@code max} entries whose key begins with {@code prefix}. */
  default List<Entry> list(Space space, byte[] prefix, int max) {
    return list(space, prefix, prefix, max);
  }

  /**
   * Returns at most {@code max} entries whose key begins with {@code prefix}, starting at the key
   * {@code from}, which must begin with {@code prefix}, too.
   */
  List<Entry> list(Space space, byte[] prefix, byte[] from, int max);

  /** Returns the number of keys that begin with {@code prefix}, without reading values. */
  int count(Space space, byte[] prefix);

  /**
   * One entry.
   *
   * @param key without the space
   */
  record Entry(byte[] key, byte[] value) {}
}
