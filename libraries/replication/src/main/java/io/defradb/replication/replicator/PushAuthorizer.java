package io.defradb.replication.replicator;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentSources;
import io.defradb.replication.scope.Scope;
import io.defradb.replication.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies access control to replication: decides which documents this node may push to one peer. A
 * protected document requires that the peer's identity may read it or that the administrator trusts
 * the peer. Without any policies, no document is checked and the peer's identity is not requested.
 * Thread-safe.
 */
final class PushAuthorizer {
  private static final Logger LOG = Loggers.get("net");

  private final Database database;
  private final PeerId peer;
  private final Scopes scopes;
  private final @Nullable PushedScopes pushedScopes;
  private final @Nullable ReplicatorStore replicators;
  private volatile Known known = new Known(-1, false, false, Principal.ANONYMOUS);
  private volatile boolean isWithholdingLogged;
  private volatile boolean isExposureLogged;

  /**
   * The known properties of the peer.
   *
   * @param generation catalog generation for which {@code hasPolicies} was determined
   */
  private record Known(
      long generation, boolean hasPolicies, boolean isTrusted, Principal identity) {}

  /**
   * Creates the check. {@code replicators} stores whether the peer is trusted, {@code null} = it is
   * not.
   */
  PushAuthorizer(
      Database database, Scopes scopes, PeerId peer, @Nullable ReplicatorStore replicators) {
    this.scopes = scopes;
    this.pushedScopes =
        replicators == null ? null : new PushedScopes(database, replicators, scopes, peer);
    this.database = database;
    this.peer = peer;
    this.replicators = replicators;
  }

  /**
   * Completes on a worker when the peer's permissions are known. Call it on a worker. It fails if
   * the peer cannot be asked for its identity; nothing may be pushed then.
   */
  CompletionStage<Void> identify(PushTarget target, Executor workers) {
    boolean hasPolicies = hasPolicies();
    ReplicatorState state =
        hasPolicies && replicators != null ? replicators.find(peer).orElse(null) : null;
    boolean isTrusted = state != null && state.isTrusted();
    known = new Known(known.generation, hasPolicies, isTrusted, known.identity);
    boolean needsIdentity = hasPolicies && !isTrusted;
    // The scope of a peer is certain only after the peer has been admitted and has responded.
    if (!needsIdentity && !scopes.isEnforced()) {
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
              if (pushedScopes != null && scopes.isEnforced()) {
                pushedScopes.update();
              }
              return null;
            },
            workers);
  }

  private boolean hasPolicies() {
    try (Transaction transaction = database.begin(true)) {
      long generation = transaction.catalog().generation();
      Known last = known;
      if (last.generation != generation) {
        boolean hasPolicies =
            transaction.catalog().all().stream().anyMatch(version -> version.policy() != null);
        last = new Known(generation, hasPolicies, last.isTrusted, last.identity);
        known = last;
      }
      return last.hasPolicies;
    }
  }

  private static DefraException unavailable(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof DefraException expected
        ? expected
        : new DefraException(ErrorCode.PEER_UNREACHABLE, "cannot identify the peer", cause);
  }

  /**
   * Stores the identity. If the peer had another one before, withheld documents are pushed again.
   */
  private void use(Principal identity) {
    known = new Known(known.generation, known.hasPolicies, false, identity);
    if (replicators != null) {
      replicators.noteReader(peer, identity.did());
    }
  }

  /**
   * Returns whether the peer may receive a document. {@code docId} is {@code null} for the
   * collection's own chain, which names all its documents.
   */
  boolean mayRead(Transaction transaction, String collectionId, @Nullable DocId docId) {
    Scope scope = scope(transaction, collectionId);
    return (docId == null ? scope.isWhole() : scope.lastSharedSeq(docId) > 0)
        && isPermitted(transaction, collectionId, docId);
  }

  /**
   * Returns whether the peer receives every document of a collection, so that none needs a check.
   */
  boolean mayReadAll(Transaction transaction, String collectionId) {
    return (!known.hasPolicies || scopes.sharesRights(peer))
        && scope(transaction, collectionId).isWhole();
  }

  /** Returns the commits to push instead of a document's heads, if it has left the peer's scope. */
  List<Cid> sharedHeads(
      Transaction transaction, String collectionId, DocId docId, List<Cid> heads) {
    return scope(transaction, collectionId).sharedHeads(docId, heads);
  }

  /**
   * Returns whether a document has left a filter after a log position, if that filter is that of a
   * sync, or the flow to a hub. The hub then gets the changes that were made within the flow.
   */
  boolean hasLeftFlow(
      Transaction transaction, String collectionId, String filter, DocId docId, long afterSeq) {
    if (scopes.sharing().sendsDepartures()) {
      return transaction
          .catalog()
          .activeById(collectionId)
          .filter(
              collection ->
                  scopes.matching(transaction, collection, filter).lastSharedSeq(docId) > afterSeq)
          .isPresent();
    }
    Scope scope = scope(transaction, collectionId);
    return scope.filter().equals(filter)
        && scopes.sharing().isAuthority(peer)
        && scope.lastSharedSeq(docId) > afterSeq;
  }

  private Scope scope(Transaction transaction, String collectionId) {
    Scope scope = scopes.of(transaction, peer, collectionId);
    if (pushedScopes != null
        && !scope.isWhole()
        && transaction.catalog().activeById(collectionId).isPresent()) {
      pushedScopes.requireStored(collectionId, scope);
    }
    return scope;
  }

  /** Applies the collection's policy. */
  private boolean isPermitted(Transaction transaction, String collectionId, @Nullable DocId docId) {
    Known now = known;
    if (!now.hasPolicies || scopes.sharesRights(peer) || (now.isTrusted && isExposureLogged)) {
      return true;
    }
    CollectionVersion collection = collection(transaction, collectionId);
    if (collection == null || collection.policy() == null) {
      return true;
    }
    if (docId != null && DocumentSources.contains(transaction.local(), peer, collectionId, docId)) {
      return true;
    }
    boolean mayRead =
        now.isTrusted
            || (docId != null
                && transaction
                    .access()
                    .isAllowed(now.identity, Permission.READ, collection, docId));
    if (mayRead
        && !isExposureLogged
        && docId != null
        && !transaction.access().isExternal()
        && transaction.access().owner(collection, docId) != null) {
      isExposureLogged = true;
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Collection", collection.name())
          .addKeyValue("DocID", docId)
          .log(
              "Pushing protected documents. They stay protected on a trusted Java node with the"
                  + " same policy; on any other peer they are public");
    }
    if (!mayRead && !isWithholdingLogged && replicators != null) {
      isWithholdingLogged = true;
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Identity", now.identity.isAnonymous() ? "anonymous" : now.identity.did())
          .addKeyValue("Collection", collection.name())
          .log("Not pushing protected documents that the peer may not read");
    }
    return mayRead;
  }

  private static @Nullable CollectionVersion collection(
      Transaction transaction, String collectionId) {
    return transaction
        .catalog()
        .activeById(collectionId)
        .or(
            () ->
                transaction.catalog().all().stream()
                    .filter(version -> version.collectionId().equals(collectionId))
                    .findFirst())
        .orElse(null);
  }
}
