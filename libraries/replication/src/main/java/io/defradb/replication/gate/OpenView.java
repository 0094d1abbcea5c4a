package io.defradb.replication.gate;

import io.defradb.db.erasure.PeerRecords;
import io.defradb.db.log.LogEntry;
import io.defradb.db.merge.FirstCommit;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The view of a peer outside a fleet, whose scope is every collection. */
sealed class OpenView extends PeerView permits AdmittedView {
  /** Maximum number of commits of a document that are searched for one of the peer. */
  private static final int SEARCHED_MAX = 256;

  OpenView(Subject subject, PeerRules rules) {
    super(subject, rules);
  }

  @Override
  public Scope scope(String collectionId) {
    return Scope.WHOLE;
  }

  @Override
  public boolean needsContact() {
    return false;
  }

  @Override
  public boolean mayCompare(CollectionVersion collection) {
    return sentFilter(collection).filter(Sharing.UNFILTERED::equals).isPresent();
  }

  @Override
  public Scope offered(CollectionVersion collection) {
    return Scope.WHOLE;
  }

  @Override
  public PeerRights rights(CollectionVersion collection) {
    return new OpenRights(this, collection);
  }

  @Override
  public boolean collectsReceipts() {
    return true;
  }

  /** Obeys a trusted peer, the target of a document's replicator, and the peer it came from. */
  @Override
  public Predicate<DocId> mayErase(String collectionId) {
    boolean isTrusted = new PeerRecords(transaction.local()).isTrusted(peer.toString());
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
    if (isTrusted || collection == null) {
      return docId -> isTrusted;
    }
    boolean isTarget = collection.policy() == null || pushed().isTrusted();
    return docId ->
        (isTarget && pushed().isUpdating(collectionId, docId))
            || FirstCommit.entry(transaction, collection, docId)
                .filter(first -> hasDelivered(first) && !isRevokedRelay(collectionId, docId))
                .isPresent();
  }

  /**
   * Any peer can read the heads of an open document. So it must also have delivered or signed one
   * of the newest commits, or this node must push the document to it.
   */
  @Override
  public boolean mayRelyOn(String collectionId, DocId docId, List<Cid> heads) {
    if (pushed().contains(collectionId, docId) || isSource(collectionId, docId)) {
      return true;
    }
    List<LogEntry> history = new ArrayList<>();
    Set<Cid> seen = new HashSet<>(heads);
    Deque<Cid> open = new ArrayDeque<>(seen);
    while (!open.isEmpty() && history.size() < SEARCHED_MAX) {
      LogEntry entry = transaction.commits().entry(open.remove()).orElse(null);
      if (entry != null && hasDelivered(entry)) {
        return true;
      } else if (entry != null) {
        history.add(entry);
        entry.heads().stream().filter(seen::add).forEach(open::add);
      }
    }
    return history.stream().anyMatch(this::hasSigned);
  }

  @Override
  boolean isInScope(Cid block) {
    return true;
  }

  @Override
  boolean mayWrite(CollectionVersion collection, DocId docId) {
    return receives(collection);
  }
}
