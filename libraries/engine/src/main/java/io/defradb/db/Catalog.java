package io.defradb.db;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The schema catalog of a transaction: reads and changes the collections, their schema versions and
 * their index definitions. Reads are served from memory.
 */
public interface Catalog {
  /**
   * Returns a number that grows with every change. Use it as the cache key of everything derived
   * from the catalog, such as types and plans.
   */
  long generation();

  /** Returns the active versions, sorted by name. */
  List<CollectionVersion> active();

  Optional<CollectionVersion> activeByName(String name);

  /**
   * Returns the active version with that name.
   *
   * @throws DefraException COLLECTION_NOT_FOUND
   */
  default CollectionVersion requireByName(String name) {
    return activeByName(name)
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.COLLECTION_NOT_FOUND, "collection not found", "Name", name));
  }

  /** Returns the active version of the collection. */
  Optional<CollectionVersion> activeById(String collectionId);

  /** Returns a version; empty for one that only a migration names. */
  Optional<CollectionVersion> byVersionId(String versionId);

  /** Returns a version, including one that only a migration names. */
  Optional<CollectionVersion> anyByVersionId(String versionId);

  /**
   * Returns every version, including inactive ones and those that only migrations name, sorted by
   * name, then ID.
   */
  List<CollectionVersion> all();

  /** Returns every version of a collection, in no particular order; none for an unknown ID. */
  default List<CollectionVersion> versionsOf(String collectionId) {
    return all().stream().filter(version -> version.collectionId().equals(collectionId)).toList();
  }

  /** Returns the collection's number on this node, from 1; equal for all its versions. */
  int shortId(String collectionId);

  /** Returns the ID of the collection with that number on this node. */
  Optional<String> collectionId(int shortId);

  /**
   * Adds new collections, as parsed from one SDL text.
   *
   * @return the added versions, in the given order
   */
  List<CollectionVersion> add(List<CollectionVersion> versions);

  /**
   * Replaces descriptions by version ID, or adds new versions: for patches and activation. The
   * indexes of a version that becomes active are built over all documents.
   *
   * @throws DefraException UNIQUE_VIOLATION if the documents violate a unique index
   */
  void put(List<CollectionVersion> versions);

  /**
   * Removes collections with all documents and indexes. Their versions stay known as inactive ones,
   * because the log refers to them. A collection that is added again is empty.
   *
   * @throws DefraException COLLECTION_NOT_FOUND; INVALID_ARGUMENT if this transaction has changed
   *     documents of one
   */
  void remove(Set<String> collectionIds);

  /** Returns whether a collection was removed and not added again, or was never added. */
  boolean isRemoved(String collectionId);

  /**
   * Returns the last log entry before a collection was removed, by collection ID; includes
   * collections that were added again.
   */
  Map<String, Long> removedUpTo();

  /**
   * Makes all changes or none, so that the transaction stays usable if they fail. Exception: if
   * there are so many changes that they are moved from memory to disk, the moved ones remain.
   */
  default void atomically(Runnable changes) {
    changes.run();
  }

  /** Adds an index and builds it over the existing documents. */
  IndexDescription createIndex(CollectionVersion collection, IndexDescription index);

  void dropIndex(CollectionVersion collection, String indexName);

  /** Returns whether any collection protects single fields. */
  default boolean hasFieldPolicies() {
    return all().stream().anyMatch(version -> !version.fieldPolicies().isEmpty());
  }
}
