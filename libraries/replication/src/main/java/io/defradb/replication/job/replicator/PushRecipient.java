package io.defradb.replication.job.replicator;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentSources;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the identity and the trust of the peer to which documents are pushed, and asks its view
 * about them. Without any policies, the identity is not requested. Thread-safe.
 */
final class PushRecipient implements DocumentSelection.Receiver {
  private static final Logger LOG = Loggers.get("net");

  private final Database database;
  private final PeerId peer;
  private final Views views;
  private final @Nullable PushedScopes pushedScopes;
  private final @Nullable ReplicatorStore replicators;
  private volatile Known known = new Known(false, Principal.ANONYMOUS);
  private volatile boolean isWithholdingLogged;
  private volatile boolean isExposureLogged;

  private record Known(boolean isTrusted, Principal identity) {}

  /**
   * Creates the recipient. {@code replicators} stores whether the peer is trusted, {@code null} =
   * it is not.
   */
  PushRecipient(
      Database database, Views views, PeerId peer, @Nullable ReplicatorStore replicators) {
    this.views = views;
    this.pushedScopes = replicators == null ? null : new PushedScopes(replicators, views, peer);
    this.database = database;
    this.peer = peer;
    this.replicators = replicators;
  }

  /**
   * Completes on a worker when the peer's permissions are known. Call it on a worker. It fails if
   * the peer cannot be asked for its identity; nothing may be pushed then.
   */
  CompletionStage<Void> identify(PushTarget target, Executor workers) {
    boolean hasPolicies;
    boolean needsContact;
    try (Transaction transaction = database.begin(true)) {
      hasPolicies = views.hasPolicies(transaction);
      needsContact = view(transaction).needsContact();
    }
    ReplicatorState state =
        hasPolicies && replicators != null ? replicators.find(peer).orElse(null) : null;
    boolean isTrusted = state != null && state.isTrusted();
    known = new Known(isTrusted, known.identity);
    boolean needsIdentity = hasPolicies && !isTrusted;

    if (!needsIdentity && !needsContact) {
      return CompletableFuture.completedFuture(null);
    }
    return target
        .identity(peer)
        .handleAsync(
            (identity, failure) -> {
              if (failure != null) {
                throw unavailable(failure);
              }
              if (needsIdentity) {
                use(identity);
              }
              if (pushedScopes != null && needsContact) {
                pushedScopes.update();
              }
              return null;
            },
            workers);
  }

  private PeerView view(Transaction transaction) {
    return views.of(transaction, peer, known.identity);
  }

  private static DefraException unavailable(Throwable failure) {
    return Causes.of(failure) instanceof DefraException expected
        ? expected
        : new DefraException(
            ErrorCode.PEER_UNREACHABLE, "cannot identify the peer", Causes.of(failure));
  }

  /**
   * Stores the identity. If the peer had another one before, withheld documents are pushed again.
   */
  private void use(Principal identity) {
    known = new Known(false, identity);
    if (replicators != null) {
      replicators.noteReader(peer, identity.did());
    }
  }

  /**
   * Returns whether the peer may receive a document. {@code docId} is {@code null} for the
   * collection's own chain, which names all its documents.
   */
  @Override
  public boolean mayRead(Transaction transaction, String collectionId, @Nullable DocId docId) {
    PeerView view = view(transaction);
    Scope scope = scope(view, collectionId);
    boolean mayRead = view.mayPush(collectionId, docId, known.isTrusted);
    if (!(mayRead ? isExposureLogged : isWithholdingLogged)
        && !view.ignoresPolicies()
        && (docId == null || scope.contains(docId))) {
      transaction
          .catalog()
          .activeById(collectionId)
          .filter(collection -> collection.policy() != null)
          .ifPresent(collection -> warn(transaction, collection, docId, mayRead));
    }
    return mayRead;
  }

  /**
   * Returns whether the peer receives every document of a collection, so that none needs a check.
   */
  boolean mayReadAll(Transaction transaction, String collectionId) {
    PeerView view = view(transaction);
    return view.ignoresPolicies() && scope(view, collectionId).isWhole();
  }

  /** Returns the commits to push instead of a document's heads, if it has left the peer's scope. */
  List<Cid> sharedHeads(
      Transaction transaction, String collectionId, DocId docId, List<Cid> heads) {
    return scope(view(transaction), collectionId).sharedHeads(docId, heads);
  }

  /**
   * Returns whether a document has left a filter after a log position, if that filter is that of a
   * sync, or the flow to a hub. The hub then gets the changes that were made within the flow.
   */
  @Override
  public boolean hasLeftFlow(
      Transaction transaction, String collectionId, String filter, DocId docId, long afterSeq) {
    if (views.rules().flows().sendsDepartures()) {
      return transaction
          .catalog()
          .activeById(collectionId)
          .filter(collection ->
              views.scopes().matching(transaction, collection, filter).lastSharedSeq(docId)
                  > afterSeq)
          .isPresent();
    }
    Scope scope = scope(view(transaction), collectionId);
    return scope.filter().equals(filter)
        && views.rules().members().isAuthority(peer)
        && scope.lastSharedSeq(docId) > afterSeq;
  }

  private Scope scope(PeerView view, String collectionId) {
    Scope scope = view.scope(collectionId);
    if (pushedScopes != null
        && !scope.isWhole()
        && view.transaction().catalog().activeById(collectionId).isPresent()) {
      pushedScopes.requireStored(collectionId, scope);
    }
    return scope;
  }

  /** Logs the first protected document that is pushed, and the first that is withheld. */
  private void warn(
      Transaction transaction,
      CollectionVersion collection,
      @Nullable DocId docId,
      boolean mayRead) {
    if (mayRead
        && docId != null
        && !DocumentSources.contains(transaction.local(), peer, collection.collectionId(), docId)
        && !transaction.access().isExternal()
        && transaction.access().owner(collection, docId) != null) {
      isExposureLogged = true;
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Collection", collection.name())
          .addKeyValue("DocID", docId)
          .log(
              "Pushing protected documents. They stay protected on a peer of this version with"
                  + " the same policy; on a Go node they can become public");
    }
    if (!mayRead && replicators != null) {
      isWithholdingLogged = true;
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue(
              "Identity", known.identity.isAnonymous() ? "anonymous" : known.identity.did())
          .addKeyValue("Collection", collection.name())
          .log("Not pushing protected documents that the peer may not read");
    }
  }
}
