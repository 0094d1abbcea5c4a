package io.defradb.db;

import io.defradb.dag.Block;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the commit history in a transaction: blocks by CID, and the heads (latest commits) of
 * documents and collections. A read never writes.
 */
public interface CommitReader {

  /**
   * The current heads of all chains of one document.
   *
   * @param composite heads of the composite chain
   * @param fields sorted by local field number, which is also the order of {@code commits} results
   */
  record DocumentHeads(
      DocId docId, String collectionId, List<Cid> composite, List<FieldHeads> fields) {}

  /**
   * The current heads of a document's composite chain.
   *
   * @param heads sorted by CID text
   * @param height of the highest head
   * @param seq of the document's latest log entry
   */
  record Tip(List<Cid> heads, long height, long seq) {}

  record FieldHeads(String fieldName, int fieldNumber, List<Cid> heads) {}

  /** Receives documents during a scan. */
  @FunctionalInterface
  interface HeadVisitor {
    /** Receives a document with its composite heads and returns whether to continue. */
    boolean visit(DocId docId, List<Cid> heads);
  }

  /** Returns the bytes of a block of any kind, or {@code null} if it is not stored. */
  @Nullable Bytes raw(Cid cid);

  /** Like {@link #raw}, but a {@link #prefetch prefetched} commit comes with its decoded form. */
  default @Nullable EncodedBlock encoded(Cid cid) {
    Bytes raw = raw(cid);
    return raw == null ? null : new EncodedBlock(cid, raw.unsafeArray(), null);
  }

  /**
   * Returns the log entry that the block was stored with; empty if the block is not stored or still
   * pending.
   */
  Optional<LogEntry> entry(Cid cid);

  /**
   * Announces that the blocks of a log entry are read next, and only once. They then need no
   * look-up by CID.
   */
  default void prefetch(long seq) {}

  /** Returns a decoded commit; empty if it is not stored. */
  Optional<Block> block(Cid cid);

  /** Returns a document's heads, also of a deleted one; empty for an unknown document. */
  Optional<DocumentHeads> heads(DocId docId);

  /** Returns the heads of a document's composite chain, as in {@link #heads}. */
  default Optional<List<Cid>> compositeHeads(DocId docId) {
    return heads(docId).map(DocumentHeads::composite);
  }

  /** Returns the ID of a document's collection, as in {@link #heads}. */
  default Optional<String> collectionOf(DocId docId) {
    return heads(docId).map(DocumentHeads::collectionId);
  }

  /**
   * Returns a document's heads, also of a deleted one, with a single look-up; empty for an unknown
   * document. Use it in scans.
   */
  Optional<Tip> tip(CollectionVersion collection, DocId docId);

  /**
   * Returns the heads of every document of every collection, sorted by DocID. Reads lazily during
   * iteration.
   */
  Iterator<DocumentHeads> allHeads();

  /**
   * Passes the documents of a collection to {@code visitor}, also deleted ones, sorted by DocID.
   *
   * @param from the first DocID, inclusive
   * @param to the end, exclusive; {@code null} = the end of the collection
   */
  void scanHeads(CollectionVersion collection, DocId from, @Nullable DocId to, HeadVisitor visitor);

  /** Returns whether a collection has a document, also a deleted one. */
  default boolean hasDocuments(CollectionVersion collection) {
    var isFound = new AtomicBoolean();
    scanHeads(
        collection,
        DocIds.ZERO,
        null,
        (docId, heads) -> {
          isFound.set(true);
          return false;
        });
    return isFound.get();
  }

  /**
   * Passes each document for which an encryption key is stored to {@code visitor}, once per key,
   * until it returns false.
   */
  void scanEncrypted(Predicate<DocId> visitor);

  /** Returns whether this node has removed older commits of a document. */
  default boolean isCut(DocId docId) {
    return false;
  }

  /** Returns the heads of a branchable collection's own chain. */
  List<Cid> collectionHeads(CollectionVersion collection);
}
