package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.db.Catalog;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitReader;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Detects stored commits that belong to a dropped collection, so that a merge does not mistake them
 * for already applied commits. Their blocks stay in the log, and if the collection is added again,
 * peers may send them again. Then only commits that belong to a current document count as applied.
 * For one transaction; not thread-safe.
 */
final class RemovedCommits {
  private final Catalog catalog;
  private final CommitReader commits;

  /** The commits that make up each document. */
  private final Map<DocId, Set<Cid>> present = new HashMap<>();

  /** The collections' own chains, by collection ID. */
  private final Map<String, Chain> chains = new HashMap<>();

  RemovedCommits(Catalog catalog, CommitReader commits) {
    this.catalog = catalog;
    this.commits = commits;
  }

  /**
   * Returns whether the block was removed.
   *
   * @param seq of the log entry that the block was stored with
   */
  boolean contains(Cid cid, long seq) {
    Map<String, Long> removedUpTo = catalog.removedUpTo();
    if (removedUpTo.isEmpty()) {
      return false;
    }
    Block block = commits.block(cid).orElse(null);
    if (block == null) {
      return false; // a signature block
    }
    CollectionVersion version = catalog.byVersionId(block.delta().schemaVersionId()).orElse(null);
    if (version != null && seq > removedUpTo.getOrDefault(version.collectionId(), 0L)) {
      return false;
    }
    DocId docId = CommitAccess.docId(block.delta());
    if (docId == null) {
      return version != null
          && !chains
              .computeIfAbsent(version.collectionId(), any -> new Chain(version))
              .contains(cid, block.delta().priority());
    }
    return !present.computeIfAbsent(docId, this::ofDocument).contains(cid);
  }

  private Set<Cid> ofDocument(DocId docId) {
    List<Cid> heads = new ArrayList<>();
    commits
        .heads(docId)
        .ifPresent(
            found -> {
              heads.addAll(found.composite());
              found.fields().forEach(field -> heads.addAll(field.heads()));
            });
    return below(heads);
  }

  private Set<Cid> below(List<Cid> heads) {
    Set<Cid> found = new HashSet<>();
    Deque<Cid> open = new ArrayDeque<>(heads);
    while (!open.isEmpty()) {
      Cid cid = open.remove();
      if (found.add(cid)) {
        commits.block(cid).ifPresent(block -> open.addAll(next(block)));
      }
    }
    return found;
  }

  private static List<Cid> next(Block block) {
    List<Cid> next = new ArrayList<>(block.heads());
    block.links().forEach(link -> next.add(link.cid()));
    return next;
  }

  /**
   * The commits of a collection's own chain, read from its heads down to the lowest height
   * requested. Commits of documents that they link to are checked by the documents' own heads.
   */
  private final class Chain {
    private final Set<Cid> found = new HashSet<>();
    private final PriorityQueue<Block> highestFirst =
        new PriorityQueue<>(
            (one, other) -> Long.compareUnsigned(other.delta().priority(), one.delta().priority()));

    Chain(CollectionVersion collection) {
      commits.collectionHeads(collection).forEach(this::add);
    }

    private void add(Cid cid) {
      if (found.add(cid)) {
        commits.block(cid).ifPresent(highestFirst::add);
      }
    }

    boolean contains(Cid cid, long height) {
      while (!highestFirst.isEmpty()
          && Long.compareUnsigned(highestFirst.element().delta().priority(), height) > 0) {
        highestFirst.remove().heads().forEach(this::add);
      }
      return found.contains(cid);
    }
  }
}
