package io.defradb.replication.gate.reader;

import io.defradb.db.CommitReader;
import io.defradb.db.Slice;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogEntry;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A page of the documents that a peer has written or inherits, with its own last commits as their
 * heads. A device finds its evicted documents by it although its flow only goes up. The filter is
 * not tested on a document that another node has changed since, because the peer may not learn the
 * values.
 *
 * <p>If a flow sends the collection down, a scan omits the documents within that flow, because the
 * pull protocol lists them.
 *
 * @param others the further documents outside such a flow that may match, and of which the peer can
 *     have had a state: it has written to them, or they have left the flow. If the request names
 *     documents, they are those that neither a scan nor the pull protocol lists for any filter
 * @param next the DocID at which the next page begins; {@code null} at the end
 * @param hasEvicted whether this node has evicted documents of the collection, which no page lists
 */
public record WrittenDocuments(
    List<ChainHeads> documents, List<DocId> others, @Nullable DocId next, boolean hasEvicted) {
  /** The greatest number of documents that a page lists. */
  public static final int DOCUMENTS_MAX = 256;

  private static final int EXAMINED_MAX = 16_384;

  /** The commits of a document that are searched for those of the peer. */
  private static final int SEARCHED_MAX = 64;

  /**
   * Reads a page.
   *
   * @param docIds the only documents to examine; empty = all from {@code from}
   */
  public static WrittenDocuments read(
      PeerView view, String collectionId, String filter, DocId from, List<DocId> docIds) {
    CollectionVersion collection =
        view.collection(collectionId)
            .orElseThrow(() ->
                new DefraException(
                    ErrorCode.COLLECTION_NOT_FOUND,
                    "the peer lacks the collection, or no flow exchanges it with this node"));
    CommitReader commits = view.transaction().commits();
    Scope matching = view.requested(collection, filter);
    Scope flow = view.scope(collectionId);
    boolean hasEvicted = new Forgotten(view.transaction(), collection).lacksEvicted();
    boolean isOutsideOnly = docIds.isEmpty() && view.sentFilter(collection).isPresent();
    if (isOutsideOnly && flow.isWhole()) {
      return new WrittenDocuments(List.of(), List.of(), null, hasEvicted);
    }
    List<DocId> examined = new ArrayList<>(docIds);
    if (docIds.isEmpty()) {
      List<Slice> slices = new ArrayList<>(view.contributions(true));
      if (isOutsideOnly) {
        slices.add(new Slice.Amended(collection)); // they may have left the flow
      }
      view.transaction()
          .slices()
          .scanHeads(
              collection,
              slices,
              from,
              null,
              (docId, heads) -> examined.add(docId) && examined.size() <= EXAMINED_MAX);
    }
    List<ChainHeads> listed = new ArrayList<>();
    List<DocId> others = new ArrayList<>();
    for (int i = 0; i < examined.size(); i++) {
      DocId docId = examined.get(i);
      if (i == EXAMINED_MAX || listed.size() + others.size() == DOCUMENTS_MAX) {
        DocId rounded = ChainHeads.roundDown(docId); // so that it names no document
        return new WrittenDocuments(
            listed,
            others,
            rounded.compareTo(examined.get(i - 1)) > 0 ? rounded : docId,
            hasEvicted);
      }
      if (isOutsideOnly && flow.contains(docId)) {
        continue;
      }
      List<Cid> heads =
          commits.tip(collection, docId).map(CommitReader.Tip::heads).orElse(List.of());
      List<Cid> own = ownHeads(view, heads);
      boolean isOther = isOutsideOnly && !own.containsAll(heads);
      Set<Cid> known = new HashSet<>(own);
      if (isOther) {
        known.addAll(flow.sharedHeads(docId, heads));
      }
      if (!known.isEmpty()
          && (!known.containsAll(heads) || matching.contains(docId))
          && view.mayName(collectionId, docId)) {
        if (isOther) {
          others.add(docId);
        } else {
          listed.add(new ChainHeads(docId, own));
        }
      } else if (!docIds.isEmpty()
          && ((own.isEmpty() && flow.sharedHeads(docId, heads).isEmpty())
              || !view.mayName(collectionId, docId))) {
        others.add(docId);
      }
    }
    return new WrittenDocuments(listed, others, null, hasEvicted);
  }

  private static List<Cid> ownHeads(PeerView view, List<Cid> heads) {
    List<Cid> own = new ArrayList<>();
    Set<Cid> seen = new HashSet<>(heads);
    Deque<Cid> open = new ArrayDeque<>(heads);
    for (int i = 0; i < SEARCHED_MAX && !open.isEmpty(); i++) {
      Cid commit = open.remove();
      LogEntry entry = view.transaction().commits().entry(commit).orElse(null);
      if (entry != null && (view.hasContributed(entry) || view.inherits(entry))) {
        own.add(commit);
      } else if (entry != null) {
        entry.heads().stream().filter(seen::add).forEach(open::add);
      }
    }
    return own;
  }

  /** Encodes the page. */
  public ByteSink write(ByteSink out) {
    ChainCodec.write(out, documents);
    out.varint(others.size());
    others.forEach(docId -> ChainCodec.write(out, docId));
    ChainCodec.write(out, next);
    return out.bool(hasEvicted);
  }

  /** Decodes a page. Throws a {@code DefraException} if it is malformed. */
  public static WrittenDocuments decode(ByteSource in) {
    return new WrittenDocuments(
        ChainCodec.chains(in), in.list(ChainCodec::docId), ChainCodec.end(in), in.bool());
  }
}
