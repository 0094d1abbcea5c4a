package io.defradb.db.erasure;

import java.util.Optional;

/**
 * Finds copies of documents in a node's folder that are not part of its store. One thread calls it,
 * about once per second for each order that the store has carried out.
 */
@FunctionalInterface
public interface OtherCopies {
  /** Names a file that may have documents of an order, with the remedy; empty if there is none. */
  Optional<String> find(ErasureOrder order);
}
