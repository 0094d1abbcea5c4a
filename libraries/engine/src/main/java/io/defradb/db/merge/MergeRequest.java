package io.defradb.db.merge;

import io.defradb.acp.Principal;
import io.defradb.dag.Block;
import io.defradb.db.DocumentSummary;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request to merge a commit received from a peer into the local database, with the blocks that
 * were fetched for it.
 *
 * @param collectionId the collection's ID, or that of one of its versions
 * @param docId {@code null} for a commit of the collection's own chain
 * @param cid of the commit
 * @param peerId the peer that has the commit and everything below it; stored in the log so that the
 *     commit is not sent back to that peer
 * @param fetched blocks received with it; the caller has verified that their bytes match their CIDs
 * @param decoded the decoded form of those fetched blocks for which the caller has it
 * @param assumedAuthor the author assumed for unsigned commits: the peer, as far as it is
 *     authenticated; or the node itself if the document's owner fetches it, which skips the
 *     permission checks
 * @param summary if not {@code null}, it is merged instead of the commit, which then may follow
 */
public record MergeRequest(
    String collectionId,
    @Nullable DocId docId,
    Cid cid,
    String peerId,
    Map<Cid, Bytes> fetched,
    Map<Cid, Block> decoded,
    Principal assumedAuthor,
    @Nullable DocumentSummary summary) {

  /** Creates a request from an unauthenticated peer. */
  public MergeRequest(
      String collectionId, @Nullable DocId docId, Cid cid, String peerId, Map<Cid, Bytes> fetched) {
    this(collectionId, docId, cid, peerId, fetched, Map.of(), Principal.ANONYMOUS, null);
  }

  /** Creates a request that retries a pending commit. */
  public static MergeRequest again(PendingCommit pendingCommit) {
    return new MergeRequest(
        pendingCommit.collectionId(),
        pendingCommit.docId(),
        pendingCommit.cid(),
        pendingCommit.peerId(),
        Map.of(),
        Map.of(),
        pendingCommit.isTrusted() ? Principal.NODE : Principal.ANONYMOUS,
        null);
  }

  MergeRequest ofDocument(@Nullable DocId actual) {
    return new MergeRequest(
        collectionId, actual, cid, peerId, fetched, decoded, assumedAuthor, summary);
  }

  /** Returns the request to merge a summary with the fetched blocks. */
  public MergeRequest with(DocumentSummary merged) {
    return new MergeRequest(
        collectionId, docId, cid, peerId, fetched, decoded, assumedAuthor, merged);
  }

  public MergeRequest broughtBy(Principal known) {
    return new MergeRequest(collectionId, docId, cid, peerId, fetched, decoded, known, summary);
  }
}
