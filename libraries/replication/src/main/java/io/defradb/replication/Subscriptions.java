package io.defradb.replication;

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
   * Removes all names or none; missing ones are ignored. Throws if a name is unknown or malformed.
   */
  void remove(List<String> names);
}
