package io.defradb.db;

import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/** Finds the collections of log entries. */
public final class EntryCollections {
  private EntryCollections() {}

  /**
   * Returns the ID of an entry's collection, also if this node lacks the commit's version. It is
   * empty if the collection was dropped after the entry.
   */
  public static Optional<String> of(Catalog catalog, CommitReader commits, LogEntry entry) {
    return catalog
        .byVersionId(entry.schemaVersionId())
        .map(CollectionVersion::collectionId)
        .or(() -> document(commits, entry).flatMap(commits::collectionOf))
        .filter(id -> entry.seq() > catalog.removedUpTo().getOrDefault(id, 0L));
  }

  /**
   * Returns the entry's document. A collection's own commit links to a commit of the changed
   * document.
   */
  private static Optional<DocId> document(CommitReader commits, LogEntry entry) {
    return entry.kind() != LogEntry.Kind.COLLECTION
        ? Optional.ofNullable(entry.docId())
        : Optional.ofNullable(entry.cid())
            .flatMap(commits::block)
            .flatMap(block -> block.links().stream().findFirst())
            .flatMap(link -> commits.entry(link.cid()))
            .map(LogEntry::docId);
  }
}
