package io.defradb.db.retention;

import io.defradb.api.PublicApi;
import java.util.List;

/**
 * The disk space of a store. The figures of collections are estimated from the lengths of their
 * entries.
 *
 * @param storeBytes the size of the store's tables, on disk and in memory
 * @param reclaimableBytes the removed data that the next compaction frees
 */
@PublicApi
public record StorageReport(long storeBytes, long reclaimableBytes, List<Usage> collections) {
  /**
   * The space of one collection.
   *
   * @param documents the number of stored documents, including deleted documents
   * @param historyBytes commits, and the images of the change feed
   * @param markerBytes what the node remembers of evicted documents and cut commits
   */
  public record Usage(
      String collection,
      long documents,
      long stateBytes,
      long historyBytes,
      long indexBytes,
      long markerBytes) {
    public long totalBytes() {
      return stateBytes + historyBytes + indexBytes + markerBytes;
    }
  }
}
