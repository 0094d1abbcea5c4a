package io.defradb.replication.rights;

import io.defradb.acp.RightsStore;
import io.defradb.db.MergeOutcome;
import io.defradb.db.OfferedCommit;
import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.SenderRights;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.PeerRights;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Obtains the rights for one delivery of a peer. Before a new document of a protected collection is
 * stored, it requests the document's rights from that peer and repeats the merge. It closes a
 * protected document whose rights do not arrive. Its steps run one after another.
 */
final class DeliveredRights implements SenderRights {
  private static final Logger LOG = Loggers.get("net");

  /** The services that all merges share. */
  record Services(
      RightsContext context, Lookups lookups, PeerSupport support, AtomicBoolean isClosingLogged) {}

  private record Document(String collectionId, DocId docId) {}

  private final Services services;
  private final RightsContext context;
  private final MergeRequest request;
  private final Set<Document> missing = new LinkedHashSet<>();

  /** The results of {@link Lookups#request}. */
  private final Map<Document, CompletableFuture<Boolean>> requested = new HashMap<>();

  /** The rights by which the commits of the request's document were judged. */
  private @Nullable Deferred judged;

  DeliveredRights(Services services, MergeRequest request) {
    this.services = services;
    this.context = services.context;
    this.request = request;
  }

  CompletableFuture<MergeOutcome> run(
      Function<SenderRights, CompletableFuture<MergeOutcome>> attempt) {
    return attempt
        .apply(this)
        .thenApply(this::deferIfRefused)
        .exceptionallyCompose(
            failure ->
                missing.isEmpty() ? CompletableFuture.failedFuture(failure) : repeat(attempt));
  }

  private MergeOutcome deferIfRefused(MergeOutcome outcome) {
    Deferred commit = judged;
    if (commit != null && outcome instanceof MergeOutcome.Refused) {
      context.write(Origin.LOCAL, next -> commit.put(next.local(), context.clock().instant()));
    }
    return outcome;
  }

  /** Requests the rights of the document that the request names, if a merge would need them. */
  CompletableFuture<Void> prepare(Transaction transaction) {
    DocId docId = request.docId();
    CollectionVersion collection =
        transaction.catalog().activeById(request.collectionId()).orElse(null);
    if (docId != null
        && collection != null
        && collection.policy() != null
        && hasStoredRights(transaction, docId)
        && needsLookup(
            rights(transaction, collection),
            transaction.rights().ownership(collection, docId),
            transaction.commits().tip(collection, docId).isEmpty())) {
      missing.add(new Document(collection.collectionId(), docId));
    }
    return lookUp();
  }

  private CompletableFuture<Void> lookUp() {
    for (Document document : missing) {
      requested.put(
          document, services.lookups.request(peer(), document.collectionId, document.docId));
    }
    missing.clear();
    return CompletableFuture.allOf(requested.values().toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<MergeOutcome> repeat(
      Function<SenderRights, CompletableFuture<MergeOutcome>> attempt) {
    return lookUp()
        .handleAsync(
            (done, failure) ->
                failure == null
                    ? run(attempt)
                    : CompletableFuture.<MergeOutcome>failedFuture(busy()),
            context.workers())
        .thenCompose(next -> next);
  }

  @Override
  public void storeForWaiting(Transaction transaction, OfferedCommit first, DocId docId) {
    // A fleet closes every unknown document when it is applied, and serves no waiting blocks.
  }

  @Override
  public void store(Transaction transaction, OfferedCommit first, DocId docId) {
    if (!hasStoredRights(transaction, docId)) {
      return;
    }
    CollectionVersion collection = first.collection();
    PeerRights rights = rights(transaction, collection);
    RightsStore.Ownership ownership = transaction.rights().ownership(collection, docId);
    boolean isNew = transaction.commits().tip(collection, docId).isEmpty();
    boolean isUnknown = ownership == null && isNew;
    if (isUnknown && rights.acceptProposed(docId)) {
      return;
    }
    var document = new Document(collection.collectionId(), docId);
    CompletableFuture<Boolean> isProtected = requested.get(document);
    if (isProtected == null
        ? needsLookup(rights, ownership, isNew)
        : isProtected.isCompletedExceptionally()) {
      missing.add(document);
      if (request.docId() != null) { // a collection's commit can have further documents below it
        requireComplete();
      }
    } else if (isUnknown && rights.mustClose(isProtected != null && isProtected.join())) {
      rights.close(docId);
      logClosing(collection, docId);
    }
  }

  /**
   * Trusts a peer that checks the rights of its users itself, and the source of a closed document.
   */
  @Override
  public boolean isTrusted(Transaction transaction, CollectionVersion collection, DocId docId) {
    if (!missing.isEmpty()) {
      return true; // the transaction is discarded
    }
    RightsStore.Ownership ownership =
        hasStoredRights(transaction, docId)
            ? transaction.rights().ownership(collection, docId)
            : null;
    if (ownership == null) {
      return false;
    }
    PeerRights rights = rights(transaction, collection);
    if ((ownership.isClosed() && ownership.creator().equals(request.peerId()))
        || rights.mayChange(docId)
        || (rights.mayCreate() && transaction.commits().tip(collection, docId).isEmpty())) {
      return true;
    }
    noteJudged(transaction, collection, docId);
    return false;
  }

  private void noteJudged(Transaction transaction, CollectionVersion collection, DocId docId) {
    if (docId.equals(request.docId())
        && !transaction.access().isExternal()
        && transaction.rights().isShared()) {
      Bytes rights = DeferredRetries.hashRights(context, transaction, peer(), collection, docId);
      judged = new Deferred(peer(), collection.collectionId(), docId, request.cid(), rights);
    }
  }

  @Override
  public boolean vouchesForFields(Transaction transaction, OfferedCommit commit, DocId docId) {
    CollectionVersion collection = commit.collection();
    if (rights(transaction, collection).isVouchedFor(docId, commit.signer())
        || vouchesFor(transaction, commit, docId)) {
      return true;
    }
    noteJudged(transaction, collection, docId);
    return false;
  }

  @Override
  public boolean vouchesFor(Transaction transaction, OfferedCommit commit, DocId docId) {
    return rights(transaction, commit.collection()).admitsFirstSigner(docId, commit.signer());
  }

  private PeerRights rights(Transaction transaction, CollectionVersion collection) {
    return context.rights(transaction, peer(), collection);
  }

  private boolean needsLookup(
      PeerRights rights, RightsStore.@Nullable Ownership ownership, boolean isNew) {
    PeerId peer = peer();

    // Anyone can register an owner here by creating the same document, so an authority decides.
    boolean isUnconfirmed =
        (ownership == null || !ownership.isConfirmed())
            && rights.areAccepted()
            && context.isAuthority(peer);
    return (isUnconfirmed || (ownership == null && isNew))
        && rights.areRequested(services.support.mayHaveRights(peer));
  }

  /**
   * Returns false with external access control, and for a malformed DocID, which the merge rejects.
   */
  private static boolean hasStoredRights(Transaction transaction, DocId docId) {
    return !transaction.access().isExternal() && DocumentKey.of(0, docId) != null;
  }

  private void logClosing(CollectionVersion collection, DocId docId) {
    if (!services.isClosingLogged.getAndSet(true)) {
      LOG.atWarn()
          .addKeyValue("Peer", request.peerId())
          .addKeyValue("Collection", collection.name())
          .addKeyValue("DocID", docId)
          .log("Received documents without their rights. They are closed until these arrive");
    }
  }

  @Override
  public void requireComplete() {
    if (!missing.isEmpty()) {
      throw busy();
    }
  }

  private static DefraException busy() {
    return new DefraException(ErrorCode.BUSY, "the rights of the document have not arrived");
  }

  private PeerId peer() {
    return PeerId.parse(request.peerId());
  }
}
