package io.defradb.replication.gate;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.RightsStore;
import io.defradb.dag.EncryptionBlock;
import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.merge.PeerCopies;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one peer may see and do with the owners, relationships and protected fields of one
 * collection. Not thread-safe.
 *
 * <p>A node needs a field's permission for its own identity, unless it is a custodian of the
 * document. Custodians decide on the document's relationships, so they could grant themselves any
 * permission.
 */
public abstract sealed class PeerRights permits OpenRights, FleetRights {
  final PeerView view;
  final Transaction transaction;
  final CollectionVersion collection;
  final String id;

  PeerRights(PeerView view, CollectionVersion collection) {
    this.view = view;
    this.transaction = view.transaction;
    this.collection = collection;
    this.id = collection.collectionId();
  }

  /** Returns the active collections whose rights this node stores, sorted by name. */
  public static List<CollectionVersion> protectedCollections(Transaction transaction) {
    return transaction.access().isExternal()
        ? List.of()
        : transaction.catalog().active().stream()
            .filter(it -> it.policy() != null && !it.isView())
            .toList();
  }

  /** Returns the active version of a collection if it has field policies. */
  public static Optional<CollectionVersion> withFieldPolicies(Transaction transaction, String id) {
    Catalog catalog = transaction.catalog();
    return catalog
        .activeById(catalog.byVersionId(id).map(CollectionVersion::collectionId).orElse(id))
        .filter(collection -> !collection.fieldPolicies().isEmpty());
  }

  /** Returns the documents whose rights are sent to the peer; empty if there can be none. */
  public abstract Optional<Offer> offer();

  /**
   * Returns the {@link #offer}, extended by the documents whose rights the peer has received
   * before.
   */
  Optional<Offer> offerWithCopies() {
    Optional<Offer> offer = offer();
    PeerCopies copies = copies();
    if (view.sharesRights() || (offer.isEmpty() && copies.isEmpty())) {
      return offer;
    }
    Predicate<DocId> offered = offer.map(Offer::documents).orElse(docId -> false);
    return Optional.of(
        new Offer(
            collection,
            offer.map(Offer::selection).orElse("") + "*",
            offered.or(copies::contains)));
  }

  /** Returns whether the peer may learn all rights of a document, and not only revocations. */
  public boolean maySeeGrants(DocId docId) {
    return view.sharesRights()
        || view.isEntrusted(id, docId)
        || (isInScope(docId) && view.isReader(collection, docId));
  }

  /** Returns whether the peer may take a reader's copy of a document, and has none yet. */
  public boolean isNewReader(DocId docId) {
    return isUnrecorded(docId) && !view.isEntrusted(id, docId) && maySeeGrants(docId);
  }

  /** Returns whether nothing would send the peer later revocations once its offer has ended. */
  public boolean isUnrecorded(DocId docId) {
    return !view.sharesRights()
        && transaction.access().owner(collection, docId) != null
        && !copies().contains(docId);
  }

  PeerCopies copies() {
    return new PeerCopies(transaction.local(), view.peer.toString(), id);
  }

  /** Returns whether any rights that the peer sends may be accepted. */
  public boolean areAccepted() {
    return view.rules.exchangesRights(view.peer) && view.receives(collection);
  }

  /** Returns whether the peer's revocations are read, even if no other rights are accepted. */
  public abstract boolean areRevocationsAccepted();

  /** Returns whether this node may have sent the peer the revocations of a document. */
  public boolean mayKnowRevocations(DocId docId) {
    return false;
  }

  /** Returns whether the peer may revoke relationships to a document, even if it may grant none. */
  public abstract boolean mayRevoke(DocId docId);

  /** Returns a string that changes when rights that were ignored would be accepted. */
  public abstract Optional<String> describeTrust();

  /** Returns whether the peer is asked for the rights of new documents. */
  public abstract boolean areRequested(boolean servesRights);

  /** Returns whether rights that the peer sends say nothing about a document. */
  public abstract boolean areVoid(DocumentRights sent);

  /** Returns whether rights that the peer may not change yet are kept for later. */
  public abstract boolean areDeferred();

  /** Returns whether the peer may change a document on behalf of its users. */
  public abstract boolean mayChange(DocId docId);

  /** Returns whether the peer may deliver any document that is not stored yet. */
  public abstract boolean mayCreate();

  /** Returns whether the peer may change the relationships to a document on behalf of its users. */
  public abstract boolean mayChangeRights(DocId docId);

  /** Returns whether a signer may change a document because it has signed its first commit. */
  public abstract boolean admitsFirstSigner(DocId docId, @Nullable String signer);

  /**
   * Returns whether a custodian has delivered or signed a commit, and so has checked its author.
   */
  public abstract boolean isVouchedFor(DocId docId, @Nullable String signer);

  /** Applies the rights that the peer has proposed for a new document; false if there are none. */
  public abstract boolean acceptProposed(DocId docId);

  /**
   * Returns whether the rights of every document, also of a public document, follow by themselves.
   * A new document then stays closed until they arrive. Otherwise this node must request them, and
   * closes only a document that the peer protects.
   */
  public abstract boolean alwaysFollow();

  /** Closes a new document until its rights arrive. */
  public abstract void close(DocId docId);

  /**
   * Stores rights that the peer may change. Returns false if it has ignored some, because they
   * would open a protected field.
   *
   * @param known the rights so far; {@code null} = none
   */
  public abstract boolean store(
      DocId docId, @Nullable DocumentRights known, DocumentRights merged, boolean isConfirmed);

  /** Returns false if this node knows that its peers deny an identity the keys of a field. */
  public abstract boolean mayRequestKeys(String did, DocId docId, String field);

  /**
   * Returns whether a key from the peer may be stored, and records where it has come from. A key is
   * rejected if this node would guard it by other rights than the peer does. Otherwise a user or a
   * peer could read a value by claiming its DocID here first.
   *
   * @param provenance the owner of the document on the peer, as {@link #keys} names it
   */
  public abstract boolean acceptKey(DocId docId, String provenance);

  abstract boolean isCustodian(DocId docId);

  /** Returns whether the peer obtains all keys of a document, whatever its identity may read. */
  boolean holdsKeys(DocId docId) {
    return isCustodian(docId);
  }

  /** Names the owner of a document; empty without one. */
  abstract String provenance(DocId docId);

  /** Returns whether the peer obtains a key because it has created the document of this copy. */
  abstract boolean isHomeOfCopy(DocId docId);

  /** Returns the stored keys that the peer may obtain, each with the provenance of its document. */
  public Map<EncryptionBlock, String> keys(List<Cid> cids) {
    FieldKeys keys = FieldKeys.of(transaction, collection);
    Map<EncryptionBlock, String> readable = new LinkedHashMap<>();
    for (Cid cid : cids) {
      keys.find(cid)
          .filter(key ->
              mayReadField(key.docId(), Objects.requireNonNull(key.fieldName()))
                  || ((keys.isOwn(cid) || !keys.hasThirdParty(key.docId()))
                      && isHomeOfCopy(key.docId())))
          .ifPresent(key -> readable.put(key, provenance(key.docId())));
    }
    return readable;
  }

  /** Returns whether the peer may obtain the keys of any secret field of a document. */
  public boolean mayReadSecret(DocId docId) {
    return collection.fieldPolicies().keySet().stream()
        .anyMatch(field -> collection.isSecret(field) && mayReadField(docId, field));
  }

  private boolean mayReadField(DocId docId, String field) {
    return isStored(docId)
        && view.collection(id).isPresent()
        && (holdsKeys(docId)
            || (isInScope(docId)
                && (view.sharesRights() || view.isReader(collection, docId))
                && transaction.fields(view.identity()).mayRead(collection, docId, field)));
  }

  boolean isStored(DocId docId) {
    return transaction.commits().tip(collection, docId).isPresent();
  }

  boolean isInScope(DocId docId) {
    return view.scope(id).lastSharedSeq(docId) > 0;
  }

  /** Returns the rights of a document that the peer has delivered without them. */
  DocumentRights closed() {
    return new DocumentRights(DocumentRights.CLOSED, view.peer.toString());
  }

  /** Returns the peer ID in the rights that a peer has sent, or else the ID of this node. */
  String creator(DocId docId) {
    RightsStore.Ownership ownership =
        transaction.access().isExternal()
            ? null
            : transaction.rights().ownership(collection, docId);
    return ownership == null || ownership.creator().isEmpty()
        ? view.views.self
        : ownership.creator();
  }
}
