package io.defradb.replication.gate;

import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * The view of a peer on a node with {@link AdmittedPeers}, whose scope is its named collections.
 */
final class AdmittedView extends OpenView {
  private final Set<String> admitted;

  AdmittedView(Subject subject, PeerRules rules, Set<String> admitted) {
    super(subject, rules);
    this.admitted = admitted;
  }

  @Override
  public Scope scope(String collectionId) {
    return collection(collectionId).isPresent() ? Scope.WHOLE : Scope.EMPTY;
  }

  @Override
  public Scope offered(CollectionVersion collection) {
    return scope(collection.collectionId());
  }

  /** The admission replaces the permission of node access control. */
  @Override
  void requireReaderOfTypes(List<String> names) {
    if (admitted.isEmpty() || !admitted.containsAll(names)) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, "the peer is not admitted", "Remedy", admission(names));
    }
  }

  @Override
  public SortedMap<String, Offer> rightsOffers() {
    SortedMap<String, Offer> offers = super.rightsOffers();
    offers.keySet().removeIf(id -> collection(id).isEmpty());
    return offers;
  }

  @Override
  public Optional<PeerRights> fieldRights(String versionId) {
    return transaction
        .catalog()
        .byVersionId(versionId)
        .filter(this::receives)
        .flatMap(it -> super.fieldRights(versionId));
  }

  @Override
  public boolean getsOrders() {
    return !admitted.isEmpty();
  }

  @Override
  public Predicate<DocId> mayErase(String collectionId) {
    return collection(collectionId).isPresent() ? super.mayErase(collectionId) : docId -> false;
  }

  @Override
  boolean isInScope(Cid block) {
    return transaction
        .commits()
        .entry(block)
        .filter(it -> scope(LoggedCollection.id(transaction, it)).isWhole())
        .isPresent();
  }
}
