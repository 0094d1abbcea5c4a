package io.defradb.replication.gate;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.Principal;
import io.defradb.acp.field.FieldGrants;
import io.defradb.db.Slice;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rights of a peer in a fleet. The custodians of a document are the hubs and its creator. */
final class FleetRights extends PeerRights {
  private final Members members;

  FleetRights(PeerView view, CollectionVersion collection) {
    super(view, collection);
    this.members = view.rules.members();
  }

  @Override
  public Optional<Offer> offer() {
    if (!view.sharesRights()) {
      return Optional.empty();
    }
    String filter = view.scope(id).filter();
    List<String> granted = members.grantedFilters(view.peer, id);
    List<String> earlier = granted.stream().filter(it -> !it.equals(filter)).toList();
    boolean isExchanged = view.collection(id).isPresent();
    if (!isExchanged && earlier.isEmpty()) {
      return Optional.empty();
    }
    // No filter can be tested on a document that this node has evicted.
    Predicate<DocId> isCurrent =
        docId -> isInScope(docId) || isCreator(docId) || (view.isHub() && !isStored(docId));
    return Optional.of(
        new Offer(
            collection,
            filter + String.join("", earlier),
            docId -> isExchanged && isCurrent.test(docId),
            docId ->
                view.isHub() // it may have been restored
                    || (!granted.isEmpty()
                        && (!isStored(docId)
                            || earlier.stream().anyMatch(it -> matched(it, docId)))),
            slices(earlier)));
  }

  /** Returns where the documents are that the peer has created, or that a filter has matched. */
  private List<Slice> slices(List<String> earlier) {
    List<Scope> scopes = new ArrayList<>(List.of(view.isHub() ? Scope.WHOLE : view.scope(id)));
    earlier.forEach(it -> scopes.add(view.views.scopes().matching(transaction, collection, it)));
    List<Slice> slices = new ArrayList<>(List.of(new Slice.Sender(view.peer.toString())));
    for (Scope scope : scopes) {
      slices.addAll(view.slices(collection, List.of(scope)));
      scope.required().keySet().forEach(field -> slices.add(new Slice.Moved(collection, field)));
    }
    return slices;
  }

  private boolean matched(String filter, DocId docId) {
    return view.views.scopes().matching(transaction, collection, filter).lastSharedSeq(docId) > 0;
  }

  /**
   * A device keeps the documents of a flow that has ended, so it follows its hubs' revocations. A
   * hub follows those of its readers, to report any that it lacks.
   */
  @Override
  public boolean areRevocationsAccepted() {
    return areAccepted()
        || (view.sharesRights()
            && (members.isAuthority(view.peer)
                || !members.grantedFilters(view.peer, id).isEmpty()));
  }

  /** Includes a writer whose earlier filter has matched, which may be the last to know of one. */
  @Override
  public boolean mayRevoke(DocId docId) {
    return members.isAuthority(view.peer) || (areAccepted() && mayKnowRevocations(docId));
  }

  @Override
  public boolean mayKnowRevocations(DocId docId) {
    return members.grantedFilters(view.peer, id).stream().anyMatch(it -> matched(it, docId));
  }

  @Override
  public Optional<String> describeTrust() {
    return Optional.empty();
  }

  @Override
  public boolean areRequested(boolean servesRights) {
    return view.sharesRights();
  }

  @Override
  public boolean areVoid(DocumentRights sent) {
    return sent.isClosed();
  }

  @Override
  public boolean areDeferred() {
    return true;
  }

  @Override
  public boolean mayChange(DocId docId) {
    return areAccepted() && (isCustodian(docId) || isInScope(docId));
  }

  @Override
  public boolean mayCreate() {
    return areAccepted() && view.sentFilter(collection).isPresent(); // no filter can be tested yet
  }

  @Override
  public boolean mayChangeRights(DocId docId) {
    return mayChange(docId) && (isCreator(docId) || view.mayWrite(collection, docId));
  }

  @Override
  public boolean admitsFirstSigner(DocId docId, @Nullable String signer) {
    return false;
  }

  @Override
  public boolean isVouchedFor(DocId docId, @Nullable String signer) {
    return isCustodian(docId)
        || (signer != null
            && members.signingMember(signer).filter(it -> isCustodian(it, docId)).isPresent());
  }

  @Override
  public boolean acceptProposed(DocId docId) {
    return false;
  }

  @Override
  public boolean alwaysFollow() {
    return true;
  }

  @Override
  public void close(DocId docId) {
    transaction.rights().put(collection, docId, closed(), false);
  }

  @Override
  public boolean store(
      DocId docId, @Nullable DocumentRights known, DocumentRights merged, boolean isConfirmed) {
    DocumentRights limited =
        collection.fieldPolicies().isEmpty() ? merged : limit(docId, known, merged);
    if (!limited.equals(known)) {
      transaction.rights().put(collection, docId, limited, isConfirmed);
    }
    return limited.equals(merged);
  }

  /**
   * Only the creating device, and a device that may update all protected fields, can open a field.
   */
  private DocumentRights limit(DocId docId, @Nullable DocumentRights known, DocumentRights merged) {
    var fields = transaction.fields(new Principal(members.memberDid(view.peer).orElse("")));
    if (merged.creator().equals(view.peer.toString())
        || (known != null
            && collection.fieldPolicies().keySet().stream()
                .allMatch(field -> fields.mayUpdate(collection, docId, field)))) {
      return merged;
    }
    CollectionVersion.Policy link = Objects.requireNonNull(collection.policy());
    return new FieldGrants(transaction.rights().rules(link.id()), link)
        .withoutGains(
            known == null ? new DocumentRights(merged.owner(), merged.creator()) : known, merged);
  }

  @Override
  public boolean mayRequestKeys(String did, DocId docId, String field) {
    return isCustodian(PeerId.parse(view.views.self), docId)
        || (!provenance(docId).isEmpty()
            && transaction.fields(new Principal(did)).mayRead(collection, docId, field));
  }

  @Override
  public boolean acceptKey(DocId docId, String provenance) {
    return provenance(docId).equals(provenance);
  }

  @Override
  boolean isCustodian(DocId docId) {
    return isCustodian(view.peer, docId);
  }

  /** Names the owner and the creating node. */
  @Override
  String provenance(DocId docId) {
    String owner = transaction.access().owner(collection, docId);
    return owner == null ? "" : owner + " " + creator(docId);
  }

  @Override
  boolean isHomeOfCopy(DocId docId) {
    return false;
  }

  private boolean isCustodian(PeerId node, DocId docId) {
    return members.isAuthority(node) || creator(docId).equals(node.toString());
  }

  private boolean isCreator(DocId docId) {
    return creator(docId).equals(view.peer.toString());
  }
}
