package io.defradb.db.erasure;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Finds copies of documents in a node's folder that are not part of its store. */
@FunctionalInterface
public interface OtherCopies {
  /**
   * Names a file that may have documents of an order, with the remedy; empty if there is none. One
   * thread calls it, about once per second for each order that the store has carried out.
   */
  Optional<String> find(ErasureOrder order);

  /**
   * Returns the known exports outside the node's folder, with the time of each. Orders do not wait
   * for them. Any thread may call it.
   */
  default Map<Path, Instant> exportsElsewhere() {
    return Map.of();
  }
}
