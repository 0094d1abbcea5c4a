package io.defradb.replication.job.replicator;

import io.defradb.acp.Principal;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.job.replicator.SentDocuments.SentDocument;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies a replicator's filters to a batch of documents to decide which are pushed to the peer,
 * and records which documents start or stop being replicated. In a filtered collection it selects
 * documents that match, those that have ceased to match since they were pushed, and deleted ones
 * that the peer has. All documents of other collections are selected. If a filter does not fit its
 * collection, no document of that collection is selected; they are tested later.
 */
final class DocumentSelection {
  private final Transaction transaction;
  private final PeerId peer;
  private final ReplicatorState state;
  private final PushRecipient recipient;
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

  DocumentSelection(
      Transaction transaction,
      PeerId peer,
      ReplicatorState state,
      PushRecipient recipient,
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
        entering.add(new SentDocument(collectionId, docId, true));
      }
      return false;
    }
    boolean wasSentBefore = last == null && filter.wasWhole() && occasion == Occasion.EXISTING;
    if (document.isDeleted() && !filter.isRemoved()) {
      if (wasSentBefore) { // the peer may not know of the deletion yet
        entering.add(new SentDocument(collectionId, docId, true));
      }
      return last != null || isReceived || wasSentBefore;
    }
    if (matcher.matches(transaction, collection, filter, document)) {
      if (!isUpdated) {
        entering.add(new SentDocument(collectionId, docId, true));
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
      leaving.add(new SentDocument(collectionId, docId, false));
    }
    return hasLeft;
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
    CollectionFilter filter = state.filters().get(collectionId);
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
    return filter == null
            || filter.isRemoved()
            || collection == null
            || earlier.stream()
                .allMatch(head -> matcher.matchedAfter(transaction, collection, filter, head))
        ? earlier
        : current;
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
