package io.defradb.db.feed;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a change feed snapshot, which streams all current documents: collections,
 * shard, filter and the position to resume from.
 *
 * @param collections names
 * @param after the last document received by an interrupted stream; {@code null}: from the first
 *     document
 * @param deletedAfter includes documents that were deleted after this log entry; {@link
 *     Long#MAX_VALUE}: none
 * @param filter selects documents by their values, deleted ones by their last values
 * @param view the filter of the reader's copy, which {@code filter} may narrow. It selects the
 *     deleted documents, and the {@link OutsideDocuments} count as deleted; {@code null}: none
 */
public record SnapshotQuery(
    List<String> collections,
    Shard shard,
    @Nullable After after,
    long deletedAfter,
    DocumentFilter filter,
    @Nullable DocumentFilter view) {
  /** The last document that was received. */
  public record After(String collectionId, String docId) {}

  public SnapshotQuery {
    collections = List.copyOf(collections);
  }

  /** Selects all documents except deleted ones. */
  public SnapshotQuery(List<String> collections, Shard shard, @Nullable After after) {
    this(collections, shard, after, Long.MAX_VALUE, DocumentFilter.NONE, null);
  }
}
