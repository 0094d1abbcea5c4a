package io.defradb.replication;

import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/**
 * Decides which collections a node exchanges with its peers. Policies apply in addition.
 * Thread-safe.
 */
public interface Sharing {
  /** The filter that all documents match. */
  String UNFILTERED = "{}";

  /** Sends and receives every collection. */
  Sharing ALL =
      new Sharing() {
        @Override
        public Optional<String> sentFilter(CollectionVersion collection) {
          return Optional.of(UNFILTERED);
        }

        @Override
        public boolean receives(CollectionVersion collection) {
          return true;
        }
      };

  /** Returns the filter of the documents that are listed to peers, as JSON; empty if none are. */
  Optional<String> sentFilter(CollectionVersion collection);

  /** Returns whether commits of peers are applied. */
  boolean receives(CollectionVersion collection);

  /** Returns whether the collection is exchanged in any direction. */
  default boolean includes(CollectionVersion collection) {
    return receives(collection) || sentFilter(collection).isPresent();
  }
}
