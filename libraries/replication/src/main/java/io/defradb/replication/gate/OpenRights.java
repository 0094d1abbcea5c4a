package io.defradb.replication.gate;

import io.defradb.acp.DocumentRights;
import io.defradb.db.merge.FirstCommit;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.replication.DocumentSources;
import io.defradb.schema.CollectionVersion;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rights of a peer outside a fleet. This node offers what its trusted replicators push. The
 * custodians of a document are its {@link DocumentSources} and the targets of these replicators.
 */
final class OpenRights extends PeerRights {
  OpenRights(PeerView view, CollectionVersion collection) {
    super(view, collection);
  }

  @Override
  public Optional<Offer> offer() {
    PushedDocuments pushed = view.pushed();
    return pushed
        .describeTrust(id)
        .map(trust -> new Offer(collection, trust, docId -> pushed.contains(id, docId)));
  }

  @Override
  public boolean areRevocationsAccepted() {
    return areAccepted();
  }

  /** Includes a source that has lost its right, because it may be the only way to this node. */
  @Override
  public boolean mayRevoke(DocId docId) {
    return DocumentSources.contains(transaction.local(), view.peer, id, docId);
  }

  @Override
  public Optional<String> describeTrust() {
    return Optional.of(view.pushed().describeTrust(id).orElse(""));
  }

  @Override
  public boolean areRequested(boolean servesRights) {
    return servesRights;
  }

  @Override
  public boolean areVoid(DocumentRights sent) {
    return sent.isClosed() || sent.isPublic();
  }

  @Override
  public boolean areDeferred() {
    return false;
  }

  @Override
  public boolean mayChange(DocId docId) {
    return view.isSource(id, docId);
  }

  @Override
  public boolean mayCreate() {
    return false;
  }

  @Override
  public boolean mayChangeRights(DocId docId) {
    return isCustodian(docId);
  }

  /** Admits the signer of a document of another node, whose changes can come by several peers. */
  @Override
  public boolean admitsFirstSigner(DocId docId, @Nullable String signer) {
    return (transaction.access().isExternal() || !creator(docId).equals(view.views.self))
        && isFirstSigner(docId, signer);
  }

  @Override
  public boolean isVouchedFor(DocId docId, @Nullable String signer) {
    return view.isSource(id, docId);
  }

  @Override
  public boolean acceptProposed(DocId docId) {
    Optional<DocumentRights> rights = proposed(docId).find();
    rights.ifPresent(found -> accept(docId, found));
    return rights.isPresent();
  }

  @Override
  public boolean alwaysFollow() {
    return false;
  }

  @Override
  public void close(DocId docId) {
    proposed(docId).accept(closed(), true);
  }

  @Override
  public boolean store(
      DocId docId, @Nullable DocumentRights known, DocumentRights merged, boolean isConfirmed) {
    if (known != null) {
      transaction.rights().put(collection, docId, merged, isConfirmed);
    } else if (!collection.fieldPolicies().isEmpty()
        && FieldKeys.of(transaction, collection).hasThirdParty(docId)) {
      return false;
    } else if (isStored(docId)) {
      accept(docId, merged);
    } else {
      proposed(docId).put(merged);
    }
    return true;
  }

  @Override
  public boolean mayRequestKeys(String did, DocId docId, String field) {
    return true;
  }

  @Override
  public boolean acceptKey(DocId docId, String provenance) {
    String own = provenance(docId);
    if (own.isEmpty()) {
      if (FirstCommit.entry(transaction, collection, docId)
          .filter(first -> !view.hasDelivered(first))
          .isPresent()) {
        FieldKeys.of(transaction, collection).noteThirdParty(docId);
      }
      return true;
    }
    return (provenance.isEmpty() || own.equals(provenance))
        && (creator(docId).equals(view.views.self) || isCustodian(docId));
  }

  @Override
  boolean isCustodian(DocId docId) {
    return view.isEntrusted(id, docId);
  }

  @Override
  String provenance(DocId docId) {
    return Objects.requireNonNullElse(transaction.access().owner(collection, docId), "");
  }

  @Override
  boolean isHomeOfCopy(DocId docId) {
    return provenance(docId).isEmpty() && isFirstSigner(docId, view.identity().did());
  }

  /**
   * A reader that returns a lost document of this node stays a reader. A replicator's target that
   * returns a document continues to receive the changes of its rights.
   */
  private void accept(DocId docId, DocumentRights rights) {
    boolean isReturnedByReader = rights.creator().equals(view.views.self) && !isCustodian(docId);
    proposed(docId).accept(rights, !isReturnedByReader);
    if (isReturnedByReader
        || (!rights.creator().equals(view.peer.toString()) && view.pushed().contains(id, docId))) {
      copies().add(docId);
    }
  }

  /** Excludes a source that has only passed the document on, because it may be a reader. */
  @Override
  boolean holdsKeys(DocId docId) {
    return isCustodian(docId)
        && (creator(docId).equals(view.peer.toString())
            || (view.pushed().isTrusted() && view.pushed().contains(id, docId)));
  }

  private boolean isFirstSigner(DocId docId, @Nullable String did) {
    return did != null
        && FirstCommit.entry(transaction, collection, docId)
            .filter(first -> did.equals(first.signer()))
            .isPresent();
  }

  private ProposedRights proposed(DocId docId) {
    return new ProposedRights(transaction, view.peer, collection, docId);
  }
}
