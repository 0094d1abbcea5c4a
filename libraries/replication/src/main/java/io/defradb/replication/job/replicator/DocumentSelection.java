package io.defradb.replication.job.replicator;

import io.defradb.acp.Principal;
import io.defradb.db.CommitReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.job.replicator.SentDocuments.SentDocument;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Applies a replicator's filters to a batch of documents to decide which are pushed to the peer,
 * and records which documents start or stop being replicated. In a filtered collection it selects
 * documents that match, those that have ceased to match since they were pushed, and deleted ones
 * that the peer has. All documents of other collections are selected. If a filter does not fit its
 * collection, no document of that collection is selected; they are tested later.
 */
final class DocumentSelection {
  private final Transaction transaction;
  private final @Nullable PeerId peer;
  private final ReplicatorState state;
  private final Receiver recipient;
  private final DocumentMatcher matcher;
  private final List<SentDocument> entering = new ArrayList<>();
  private final List<SentDocument> leaving = new ArrayList<>();
  private final Set<String> paused = new TreeSet<>();

  /** Why a document is tested. */
  enum Occasion {
    /** It has changed. */
    CHANGED,
    /** The peer has changed it, and so has it already. */
    RECEIVED,
    /** All existing documents are tested. */
    EXISTING
  }

  /** The decisions that depend on the peer. */
  interface Receiver {
    /** Returns whether the peer may receive a document, or the collection's own chain. */
    boolean mayRead(Transaction transaction, String collectionId, @Nullable DocId docId);

    /** Returns whether the peer gets a document that was within a filter after a log position. */
    boolean hasLeftFlow(
        Transaction transaction, String collectionId, String filter, DocId docId, long afterSeq);
  }

  DocumentSelection(
      Transaction transaction,
      @Nullable PeerId peer,
      ReplicatorState state,
      Receiver recipient,
      DocumentMatcher matcher) {
    this.transaction = transaction;
    this.peer = peer;
    this.state = state;
    this.recipient = recipient;
    this.matcher = matcher;
  }

  /** Returns whether a document of any collection is pushed. */
  boolean selects(DocId docId, Occasion occasion) {
    if (state.filters().isEmpty() || state.docIds().contains(docId.text())) {
      return true;
    }
    String collectionId = transaction.commits().collectionOf(docId).orElse("");
    if (!state.filters().containsKey(collectionId)) {
      return true;
    }
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
    return collection != null
        && transaction
            .documents(Principal.NODE)
            .get(collection, docId, true)
            .map(document -> selects(collection, document, occasion))
            .orElse(false);
  }

  /** Returns whether a document is pushed. */
  boolean selects(CollectionVersion collection, StoredDocument document, Occasion occasion) {
    String collectionId = collection.collectionId();
    String docId = document.docId().text();
    CollectionFilter filter = state.filters().get(collectionId);
    if (filter == null) {
      return true;
    }
    if (!recipient.mayRead(transaction, collectionId, document.docId())) {
      return false;
    }
    SentDocument last = SentDocuments.find(transaction.local(), peer, collectionId, docId);
    boolean isReceived = occasion == Occasion.RECEIVED;
    boolean isUpdated = last != null && last.isUpdated();
    if (matcher.mismatch(transaction, collection, filter) != null) {
      paused.add(collectionId);
      if (isReceived && !isUpdated) {
        entering.add(new SentDocument(collectionId, docId));
      }
      return false;
    }
    boolean wasSentBefore = last == null && filter.wasWhole() && occasion == Occasion.EXISTING;
    if (document.isDeleted() && !filter.isRemoved()) {
      boolean hasEarlierCopy =
          wasSentBefore || (last == null && isCopyOfFlow(collection, filter, document));
      if (hasEarlierCopy) { // the peer may not know of the deletion yet
        entering.add(new SentDocument(collectionId, docId));
      }
      return last != null || isReceived || hasEarlierCopy;
    }
    if (matcher.matches(transaction, collection, filter, document)) {
      if (!isUpdated) {
        entering.add(new SentDocument(collectionId, docId));
      }
      return true;
    }
    long pushedSeq = occasion == Occasion.EXISTING ? 0 : state.position(collectionId);
    boolean hasLeft =
        isUpdated
            || isReceived
            || recipient.hasLeftFlow(
                transaction, collectionId, filter.json(), document.docId(), pushedSeq);
    if (hasLeft || wasSentBefore) {
      long leftSeq = hasLeft ? transaction.log().newestSeq() : 0;
      leaving.add(new SentDocument(collectionId, docId, false, leftSeq));
    }
    return hasLeft;
  }

  /**
   * Returns whether this node has deleted a document of a flow. The peer may have it from another
   * node, or by a push whose record a power cut or a restore has removed. A document that this node
   * has created counts only if it was deleted within the filter, because a hub would otherwise get
   * it without its deletion. A concurrent head shows that the peer has the document already.
   */
  private boolean isCopyOfFlow(
      CollectionVersion collection, CollectionFilter filter, StoredDocument document) {
    DocId docId = document.docId();
    List<Cid> heads = transaction.commits().compositeHeads(docId).orElse(List.of());
    return recipient.hasLeftFlow(transaction, collection.collectionId(), filter.json(), docId, 0)
        && heads.stream()
            .flatMap(head -> transaction.commits().entry(head).stream())
            .anyMatch(OwnCommits::isOwn)
        && (matcher.matches(transaction, collection, filter, document)
            || heads.size() > 1
            || new OwnCommits(transaction.commits())
                .creation(heads)
                .filter(OwnCommits::isOwn)
                .isEmpty());
  }

  /**
   * Returns whether a document is pushed of which only the peer has changed something. That is the
   * case if the peer has moved it back into the filter, and lacks the changes made meanwhile.
   */
  boolean selectsReturned(DocId docId) {
    int entered = entering.size();
    int left = leaving.size();
    if (!selects(docId, Occasion.RECEIVED)) {
      return false;
    }
    boolean isPushed = hasUnsentHead(docId, entering.size() > entered);
    if (!isPushed) {
      leaving
          .subList(left, leaving.size())
          .replaceAll(it -> new SentDocument(it.collectionId(), it.docId(), false, 0));
    }
    return isPushed;
  }

  private boolean hasUnsentHead(DocId docId, boolean hasEntered) {
    CommitReader commits = transaction.commits();
    List<Cid> heads = commits.compositeHeads(docId).orElse(List.of());
    String id = heads.size() > 1 ? commits.collectionOf(docId).orElse("") : "";
    if (!state.isFiltered(id)) {
      return false;
    }
    SentDocument last = SentDocuments.find(transaction.local(), peer, id, docId.text());
    Origin fromPeer = new Origin.Remote(String.valueOf(peer));
    List<Cid> others =
        heads.stream()
            .filter(
                head -> commits.entry(head).filter(it -> !it.origin().equals(fromPeer)).isPresent())
            .toList();
    if (last != null && last.isUpdated()) {
      // The record stays if a narrower flow or a new label has excluded the document.
      return !haveMatched(id, others);
    }
    return !others.isEmpty()
        && (hasEntered
            || recipient.hasLeftFlow(transaction, id, state.filter(id), docId, state.position(id)));
  }

  /**
   * Returns earlier heads of a document if it matched its filter then, and otherwise the current
   * heads. A member of a fleet would reject a version outside the filter.
   */
  List<Cid> matchingOr(DocId docId, List<Cid> earlier, List<Cid> current) {
    if (state.filters().isEmpty() || earlier.equals(current)) {
      return earlier;
    }
    String collectionId = transaction.commits().collectionOf(docId).orElse("");
    return haveMatched(collectionId, earlier) ? earlier : current;
  }

  /** Returns whether the log shows that a document was within its filter after each commit. */
  private boolean haveMatched(String collectionId, List<Cid> commits) {
    CollectionFilter filter = state.filters().get(collectionId);
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
    return filter == null
        || filter.isRemoved()
        || collection == null
        || commits.stream()
            .allMatch(commit -> matcher.matchedAfter(transaction, collection, filter, commit));
  }

  /** Returns the documents whose changes the peer receives from now on. */
  List<SentDocument> entering() {
    return entering;
  }

  /** Returns the documents whose further changes are withheld. */
  List<SentDocument> leaving() {
    return leaving;
  }

  /** Returns the IDs of collections whose documents must all be tested once their filter fits. */
  Set<String> paused() {
    return paused;
  }
}
