package io.defradb.db;

import io.defradb.dag.Block;
import io.defradb.dag.EncryptionBlock;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.retention.marker.ForgottenCommits;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges Merkle-CRDT commits received from other nodes into the local documents, inside a
 * transaction. Each block is applied once, parents first, regardless of the order in which blocks
 * are handed in.
 */
public interface BlockMerger {
  /**
   * Makes {@link #isApplied} recognize the removed blocks of a document, too, until another
   * document is selected or merged.
   */
  ForgottenCommits select(String collectionId, DocId docId);

  /** Prepares to merge many documents of a collection. The results stay the same. */
  default void prepare(String collectionId) {}

  /** Returns whether the block, and therefore everything below it, has been applied. */
  boolean isApplied(Cid cid);

  /** Returns whether the block is stored, either applied or pending. */
  boolean isStored(Cid cid);

  /**
   * Returns a received commit in its decoded form. The latest ones are not decoded again.
   *
   * @param raw bytes that match {@code cid}
   * @throws io.defradb.error.DefraException INVALID_CBOR
   */
  Block decode(Cid cid, Bytes raw);

  /** Makes the merges count their memory in a step of the caller. */
  void useStep(MergeStep step);

  /** Supplies what {@link #decode} would return for some blocks, so that merges need not decode. */
  void useDecoded(Map<Cid, Block> blocks);

  /**
   * Returns the encryption keys that a pending commit waits for. All blocks below it are stored, so
   * it need not be examined again before these keys arrive. Empty if nothing is known about the
   * blocks below.
   */
  Set<Cid> awaitedKeys(Cid cid, Block commit);

  /**
   * Stores a block that cannot be applied yet. The caller has verified that its bytes match {@code
   * cid}.
   */
  void keep(Cid cid, Bytes block);

  /** Deletes a pending block. Applied blocks are not deleted. */
  void drop(Cid cid);

  /**
   * Stores the key of encrypted deltas.
   *
   * @throws io.defradb.error.DefraException INVALID_CBOR
   */
  void keepKey(Bytes encryptionBlock);

  /**
   * Stores keys of secret fields, and shows the values of applied commits that have lacked them. A
   * key is ignored unless its field is secret on this node, too.
   */
  void keepFieldKeys(CollectionVersion collection, List<EncryptionBlock> keys);

  /** Returns a stored encryption block, or {@code null} if it is not stored. */
  @Nullable Bytes key(Cid encryption);

  /**
   * Applies a commit and all unapplied commits below it, or nothing if one of their blocks is
   * missing. {@link MergeOutcome.Refused} lists the commits that are not authorized.
   *
   * @param collection the collection's active version
   * @param tip a composite, or a commit of the collection's own chain
   * @param fetched blocks that are not stored; the caller has verified that their bytes match their
   *     CIDs
   * @param commitsMax after how many commits to stop, or earlier if they need much memory; call
   *     again in another transaction
   * @param admission decides on the commits, unless they are the returning history of an evicted
   *     document
   * @throws io.defradb.error.DefraException SIGNATURE_INVALID, INVALID_CBOR, PEER_FAULT,
   *     NEGATIVE_COUNTER: the commits can never be applied; COLLECTION_NOT_FOUND: they may belong
   *     to another collection, whose schema version is unknown on this node; or an error of the
   *     admission. Close the transaction in all cases
   */
  MergeOutcome merge(
      CollectionVersion collection,
      Cid tip,
      Map<Cid, Bytes> fetched,
      int commitsMax,
      CommitAdmission admission);

  /**
   * Merges a peer's summary of a document, whose history then counts as cut. It throws like {@link
   * #merge}, and returns the keys that are missing without storing anything. Close the transaction
   * unless the outcome is {@link MergeOutcome.Applied}.
   *
   * @param fetched the blocks that {@link io.defradb.db.retention.summary.SummaryBlocks} has
   *     collected
   * @param onInexact runs if a counter may lack increments afterwards
   */
  MergeOutcome mergeSummary(
      CollectionVersion collection,
      DocId docId,
      DocumentSummary summary,
      Map<Cid, Bytes> fetched,
      CommitAdmission admission,
      Runnable onInexact);

  /** Returns the stored state of a document, or {@code null}. */
  @Nullable DocumentRecord record(CollectionVersion collection, DocId docId);

  /**
   * Applies changes of a field that arrived before the collection had the field, and writes the
   * documents to the log again.
   *
   * @param after the document after which to continue; {@code null}: from the beginning
   * @return the last document that was examined; {@code null} if none are left
   */
  @Nullable DocId applyLate(
      CollectionVersion collection, String fieldName, @Nullable DocId after, int documentsMax);

  /** Returns the fields of a document whose received values this node does not show. */
  List<UnappliedField> unappliedFields(CollectionVersion collection, DocId docId);

  /**
   * Passes the unapplied fields of all documents of a collection to {@code visitor}, until it
   * returns false. Their order is equal on all nodes.
   */
  void scanUnappliedFields(CollectionVersion collection, Predicate<UnappliedField> visitor);

  /** Scans all unapplied fields except those with one name, which are not even read. */
  void scanUnappliedFields(
      CollectionVersion collection, @Nullable String skipped, Predicate<UnappliedField> visitor);

  /** Returns the decrypted CBOR value of an applied field block; CBOR null for a secret field. */
  Bytes value(Cid fieldBlock);

  /**
   * Returns whether the last merge was about a new document, and has deferred none of its fields.
   */
  boolean wasPlainCreation();
}
