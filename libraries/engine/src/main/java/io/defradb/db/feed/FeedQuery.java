package io.defradb.db.feed;

import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Set;

/**
 * The parameters of a change feed request: which entries the reader receives, and what each entry
 * contains.
 *
 * @param collections names; empty: all
 * @param docIds empty: all
 * @param origins empty: all
 * @param isFolded one entry for each document and transaction
 * @param detail how many details each entry has
 * @param filter selects changes of documents that it matched before or after the change
 */
public record FeedQuery(
    Set<String> collections,
    Set<String> docIds,
    Shard shard,
    Set<LogEntry.Kind> kinds,
    Set<OriginKind> origins,
    Set<Part> parts,
    boolean isFolded,
    Detail detail,
    DocumentFilter filter) {

  /** The kinds of origins, without details. */
  public enum OriginKind {
    LOCAL,
    REMOTE,
    INGEST;

    static OriginKind of(Origin origin) {
      return switch (origin) {
        case Origin.Local _ -> LOCAL;
        case Origin.Remote _ -> REMOTE;
        case Origin.Ingest _ -> INGEST;
      };
    }
  }

  /** Optional content of an entry. */
  public enum Part {
    BEFORE,
    AFTER,
    DELTA,
    BLOCK,
    FIELDS,
    SIGNATURE,
    CONFLICTS,
    /** Shows where documents enter and leave the reader's view; see {@link Transitions}. */
    TRANSITIONS
  }

  /**
   * The level of detail. BRIEF omits the collection's ID, changed fields, height, heads, origin and
   * signer.
   */
  public enum Detail {
    FULL,
    BRIEF
  }

  public FeedQuery {
    collections = Set.copyOf(collections);
    docIds = Set.copyOf(docIds);
    kinds = Set.copyOf(kinds);
    if (!LogEntry.Kind.PUBLISHED.containsAll(kinds)) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "kinds must be document, collection, schema or access");
    }
    origins = Set.copyOf(origins);
    parts = Set.copyOf(parts);
  }

  boolean needsImages() {
    return parts.contains(Part.BEFORE)
        || parts.contains(Part.AFTER)
        || parts.contains(Part.CONFLICTS);
  }

  /**
   * Returns whether the entry is selected, without the checks that need the catalog (collections)
   * or access control.
   */
  boolean matches(LogEntry entry) {
    String docId = entry.docId() == null ? null : entry.docId().text();
    boolean isErasure = entry.kind() == LogEntry.Kind.ERASURE;
    return kinds.contains(isErasure ? LogEntry.Kind.DOCUMENT : entry.kind())
        && (docIds.isEmpty() || docId != null && docIds.contains(docId))
        && (origins.isEmpty() || isErasure || origins.contains(OriginKind.of(entry.origin())))
        && shard.contains(docId);
  }
}
