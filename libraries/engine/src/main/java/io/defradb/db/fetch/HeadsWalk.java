package io.defradb.db.fetch;

import io.defradb.db.CommitReader.DocumentHeads;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the heads (latest commits) of all documents in document ID order, for commit
 * history queries and backups. Keeps one page of each collection in memory. Holds no cursor between
 * two steps, so it need not be closed. Not thread-safe.
 */
final class HeadsWalk implements Iterator<DocumentHeads> {
  private static final int PAGE = 256;

  private final Overlay overlay;
  private final Decoder decoder;
  private final PriorityQueue<CollectionWalk> walks =
      new PriorityQueue<>(Comparator.comparing(walk -> walk.page.getFirst().docId()));

  /** Decodes the heads of a document from its record. */
  interface Decoder {
    DocumentHeads heads(DocId docId, String collectionId, byte[] record);
  }

  /**
   * Creates the iterator.
   *
   * @param collections their IDs by short ID
   */
  HeadsWalk(Overlay overlay, Map<Integer, String> collections, Decoder decoder) {
    this.overlay = overlay;
    this.decoder = decoder;
    collections.forEach((shortId, id) -> add(new CollectionWalk(shortId, id)));
  }

  private void add(CollectionWalk walk) {
    if (walk.hasPage()) {
      walks.add(walk);
    }
  }

  @Override
  public boolean hasNext() {
    return !walks.isEmpty();
  }

  @Override
  public DocumentHeads next() {
    CollectionWalk first = walks.poll();
    if (first == null) {
      throw new NoSuchElementException("no document is left");
    }
    DocumentHeads heads = first.page.removeFirst();
    add(first);
    return heads;
  }

  /** The remaining documents of one collection. */
  private final class CollectionWalk {
    private final int shortId;
    private final String collectionId;
    private final Deque<DocumentHeads> page = new ArrayDeque<>();
    private @Nullable KeyRange left;

    CollectionWalk(int shortId, String collectionId) {
      this.shortId = shortId;
      this.collectionId = collectionId;
      this.left = DocumentKey.range(shortId);
    }

    /** Reads the next page if the current one is used up. Returns false at the end. */
    boolean hasPage() {
      if (page.isEmpty() && left != null) {
        try (Cursor documents = overlay.cursor(ColumnFamilies.STATE, left)) {
          while (page.size() < PAGE && documents.next()) {
            DocId docId = DocumentKey.docId(documents.key());
            page.add(decoder.heads(docId, collectionId, documents.value()));
          }
        }
        left = page.size() < PAGE ? null : DocumentKey.rangeAfter(shortId, page.getLast().docId());
      }
      return !page.isEmpty();
    }
  }
}
