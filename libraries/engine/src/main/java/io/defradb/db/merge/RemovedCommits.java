package io.defradb.db.merge;

import io.defradb.db.Catalog;
import io.defradb.db.CommitReader;
import io.defradb.db.EntryCollections;
import io.defradb.multiformats.Cid;
import java.util.Collections;
import java.util.Map;

/**
 * Detects stored blocks of a dropped collection, so that a merge does not mistake them for applied
 * blocks. They stay in the log until it is swept, and peers send them again if the collection is
 * added again.
 */
record RemovedCommits(Catalog catalog, CommitReader commits) {
  /** Returns whether a block was dropped, given the last log entry that has stored it. */
  boolean contains(Cid cid, long seq) {
    Map<String, Long> removedUpTo = catalog.removedUpTo();
    if (removedUpTo.isEmpty() || seq > Collections.max(removedUpTo.values())) {
      return false;
    }
    return commits
        .entry(cid)
        .map(entry -> EntryCollections.of(catalog, commits, entry).isEmpty())
        .orElse(true);
  }
}
