package io.defradb.replication;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.List;

/**
 * Lists, adds and removes the collections or documents for which this node receives new commits
 * from its peers. They are identified by name and stored persistently. Thread-safe; calls may block
 * on storage.
 */
public interface Subscriptions {
  /** Returns the names, ordered by the IDs of the collections or documents. */
  List<String> names();

  /** Adds all names or none; existing ones are kept. Throws if a name is unknown or malformed. */
  void add(List<String> names);

  /**
   * Adds names like {@link #add}, but only for the changes that peers announce from now on.
   * Existing documents and missed changes are not fetched. The last call for a name decides.
   */
  default void addNewOnly(List<String> names) {
    throw new DefraException(
        ErrorCode.UNSUPPORTED, "only collections can be limited to new changes");
  }

  /**
   * Removes all names or none; missing ones are ignored. Throws if a name is unknown or malformed.
   */
  void remove(List<String> names);
}
