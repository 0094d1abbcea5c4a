package io.defradb.db;

import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.function.Predicate;

/** Says which documents belong to the group of hubs that a node is in. Thread-safe. */
public interface GroupRouting {
  /**
   * Returns a test whether the values of a new document are only for the devices of other groups.
   * The test throws INVALID_ARGUMENT if it needs a value that is missing.
   *
   * @param transaction records that this sink reaches the other groups, too
   */
  Predicate<Map<String, Value>> forOthers(
      Transaction transaction, String sink, CollectionVersion collection);

  /** Returns whether the flows keep the devices of two groups from creating the same DocID. */
  boolean separates(Catalog catalog, CollectionVersion collection);
}
