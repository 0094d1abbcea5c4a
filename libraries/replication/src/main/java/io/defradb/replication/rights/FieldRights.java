package io.defradb.replication.rights;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.DocumentRights;
import io.defradb.acp.Principal;
import io.defradb.acp.RightsStore;
import io.defradb.acp.field.FieldGrants;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.DocumentSources;
import io.defradb.replication.replicator.ReplicatorTargets;
import io.defradb.replication.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides what peers may do with the protected fields of one collection, within a transaction.
 *
 * <p>A node needs the field's permission for its own identity, unless it is a custodian of the
 * document. Custodians decide on the document's relationships, so they could grant themselves any
 * permission. In a fleet they are the hubs and the creating node. Outside a fleet they are the
 * document's sources and the targets of trusted replicators.
 */
public record FieldRights(
    Scopes scopes, PeerId self, Transaction transaction, CollectionVersion collection) {
  /** Returns whether a peer with a proven identity may obtain the keys of a field. */
  public boolean mayRead(PeerId peer, Principal identity, DocId docId, String field) {
    if (transaction.commits().tip(collection, docId).isEmpty()) {
      return false;
    }
    if (scopes.isEnforced() && !scopes.sharing().includes(peer, collection)) {
      return false;
    }
    return isCustodian(peer, docId)
        || (scopes.of(transaction, peer, collection.collectionId()).lastSharedSeq(docId) > 0
            && (scopes.sharesRights(peer)
                || transaction
                    .access()
                    .isAllowed(identity, DocumentAccess.Permission.READ, collection, docId))
            && transaction.fields(identity).mayRead(collection, docId, field));
  }

  /**
   * Returns whether an identity has created a document whose rights this node does not know. That
   * node obtains the keys of the values that are written here or came with the copy.
   */
  public boolean isHomeOfCopy(Principal identity, DocId docId) {
    return !scopes.isEnforced()
        && transaction.access().owner(collection, docId) == null
        && FirstCommit.entry(transaction, collection, docId)
            .filter(first -> identity.did().equals(first.signer()))
            .isPresent();
  }

  /** Returns false if this node knows that its peers deny it the keys of a field. */
  public boolean mayRequest(String did, DocId docId, String field) {
    return collection.isSecret(field)
        && (!scopes.isEnforced()
            || isCustodian(self, docId)
            || (transaction.access().owner(collection, docId) != null
                && transaction.fields(new Principal(did)).mayRead(collection, docId, field)));
  }

  /** Names the owner of a document, and in a fleet its creating node; empty without an owner. */
  public String provenance(DocId docId) {
    String owner = transaction.access().owner(collection, docId);
    if (owner == null) {
      return "";
    }
    return scopes.isEnforced() ? owner + " " + creator(docId) : owner;
  }

  /**
   * Returns whether a key may be stored, and records where it has come from. A key is rejected if
   * this node would guard it by other rights than its sender does. Otherwise a user or a peer could
   * read a value by claiming its DocID here first.
   *
   * @param provenance the sender's {@link #provenance}
   */
  public boolean accept(PeerId sender, DocId docId, String provenance) {
    String own = provenance(docId);
    if (scopes.isEnforced()) {
      return own.equals(provenance);
    }
    if (own.isEmpty()) {
      if (FirstCommit.origin(transaction, collection, docId)
          .filter(origin -> !origin.equals(new Origin.Remote(sender.toString())))
          .isPresent()) {
        FieldKeys.of(transaction, collection).noteThirdParty(docId);
      }
      return true;
    }
    return (provenance.isEmpty() || own.equals(provenance))
        && (creator(docId).equals(self.toString()) || isCustodian(sender, docId));
  }

  /**
   * Returns whether a custodian has delivered or signed a commit, and so has checked its author.
   */
  boolean isVouchedFor(PeerId deliverer, DocId docId, @Nullable String signer) {
    if (!scopes.isEnforced()) {
      return DocumentSources.contains(
          transaction.local(), deliverer, collection.collectionId(), docId);
    }
    return isCustodian(deliverer, docId)
        || (signer != null
            && scopes
                .sharing()
                .signingMember(signer)
                .filter(member -> isCustodian(member, docId))
                .isPresent());
  }

  /**
   * Returns the part of a device's rights that this node accepts. Only the creating device, and a
   * device that may update all protected fields, can open a field to further actors.
   */
  DocumentRights limit(
      PeerId device, DocId docId, @Nullable DocumentRights known, DocumentRights merged) {
    var identity = new Principal(scopes.sharing().memberDid(device).orElse(""));
    if (merged.creator().equals(device.toString())
        || (known != null
            && collection.fieldPolicies().keySet().stream()
                .allMatch(
                    field -> transaction.fields(identity).mayUpdate(collection, docId, field)))) {
      return merged;
    }
    CollectionVersion.Policy link = Objects.requireNonNull(collection.policy());
    return new FieldGrants(transaction.rights().rules(link.id()), link)
        .withoutGains(
            known == null ? new DocumentRights(merged.owner(), merged.creator()) : known, merged);
  }

  private boolean isCustodian(PeerId peer, DocId docId) {
    String id = collection.collectionId();
    return scopes.isEnforced()
        ? scopes.sharing().isAuthority(peer) || creator(docId).equals(peer.toString())
        : DocumentSources.contains(transaction.local(), peer, id, docId)
            || ReplicatorTargets.areTrusted(transaction, peer, id, docId);
  }

  /** Returns the peer ID in the rights that a peer has sent, or else the ID of this node. */
  private String creator(DocId docId) {
    RightsStore.Ownership ownership =
        transaction.access().isExternal()
            ? null
            : transaction.rights().ownership(collection, docId);
    return ownership == null || ownership.creator().isEmpty()
        ? self.toString()
        : ownership.creator();
  }
}
