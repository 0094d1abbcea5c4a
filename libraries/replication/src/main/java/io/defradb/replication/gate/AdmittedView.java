package io.defradb.replication.gate;

import io.defradb.db.Catalog;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.protocol.gossipsub.Standing;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.scope.ListedScope;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * The view of a peer under {@link AdmittedRules}. Its scope is the collections of its grant, and
 * the single documents of its replicator.
 */
final class AdmittedView extends OpenView {
  private final Grant grant;
  private final Refusals refusals;

  AdmittedView(Subject subject, AdmittedRules rules, Grant grant) {
    super(subject, rules);
    this.grant = grant;
    this.refusals = rules.refusals();
  }

  private boolean isFull() {
    return grant.standing() == Standing.FULL;
  }

  @Override
  public Scope scope(String collectionId) {
    if (isFull() || anyVersion(collectionId).filter(grant.reads()).isPresent()) {
      return Scope.WHOLE;
    }
    return needsContact()
        ? new ListedScope(docId -> pushed().contains(collectionId, docId))
        : Scope.EMPTY;
  }

  /** The replicator of single documents must store their scope. */
  @Override
  public boolean needsContact() {
    return !isFull() && grant.hasDocuments();
  }

  @Override
  public Scope offered(CollectionVersion collection) {
    return scope(collection.collectionId());
  }

  @Override
  boolean mayNameDocumentsOf(CollectionVersion collection, DocId docId) {
    return super.mayNameDocumentsOf(collection, docId)
        || (needsContact() && pushed().contains(collection.collectionId(), docId));
  }

  @Override
  void requireReaderOfTypes(List<String> names) {
    Catalog catalog = transaction.catalog();
    if (!getsOrders()
        || !names.stream()
            .flatMap(it -> catalog.activeByName(it).stream())
            .allMatch(grant::covers)) {
      throw new DefraException(ErrorCode.FORBIDDEN, refusals.add(peer, names, catalog));
    }
    if (!grant.isAdmission()) {
      super.requireReaderOfTypes(names);
    }
  }

  @Override
  public SortedMap<String, Offer> rightsOffers() {
    SortedMap<String, Offer> offers = super.rightsOffers();
    offers.keySet().removeIf(id -> scope(id).equals(Scope.EMPTY));
    return offers;
  }

  @Override
  public Optional<PeerRights> fieldRights(String versionId) {
    return transaction
        .catalog()
        .byVersionId(versionId)
        .filter(it -> grant.covers(it) || (needsContact() && pushed().isTrusted()))
        .flatMap(it -> super.fieldRights(versionId));
  }

  @Override
  public boolean getsOrders() {
    return grant.standing() != Standing.EXCLUDED;
  }

  @Override
  public Predicate<DocId> mayErase(String collectionId) {
    return isFull() || (getsOrders() && anyVersion(collectionId).filter(grant.writes()).isPresent())
        ? super.mayErase(collectionId)
        : docId -> false;
  }

  @Override
  boolean isInScope(Cid block) {
    return isFull() || transaction.commits().entry(block).filter(this::isInScope).isPresent();
  }

  private boolean isInScope(LogEntry entry) {
    Scope scope = scope(LoggedCollection.id(transaction, entry));
    DocId docId = entry.docId();
    return docId == null ? scope.isWhole() : scope.contains(docId);
  }
}
