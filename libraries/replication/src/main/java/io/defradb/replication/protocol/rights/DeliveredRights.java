package io.defradb.replication.protocol.rights;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.PublicDocuments;
import io.defradb.acp.RightsStore;
import io.defradb.db.MergeOutcome;
import io.defradb.db.OfferedCommit;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.SenderRights;
import io.defradb.db.merge.UnknownRights;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.PeerRights;
import io.defradb.replication.gate.RightsEntry;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Obtains the rights for one delivery of a peer. Before a new document of a protected collection is
 * stored, it requests the document's rights from that peer and repeats the merge. It closes a
 * protected document whose rights do not arrive. Outside a fleet it also requests the rights of a
 * stored document, once per connection, so that new values do not arrive without the revocations
 * that precede them. Its steps run one after another.
 */
final class DeliveredRights implements SenderRights {

  /** The services that all merges share. */
  record Services(
      RightsContext context,
      Lookups lookups,
      RecentLookups recent,
      PeerSupport support,
      RightsWarnings warnings) {}

  private record Document(String collectionId, DocId docId) {}

  private final Services services;
  private final RightsContext context;
  private final MergeRequest request;
  private final Set<Document> missing = new LinkedHashSet<>();

  /** The results of {@link Lookups#request}. */
  private final Map<Document, CompletableFuture<Optional<DocumentRights>>> requested =
      new HashMap<>();

  /** The new documents whose rights this delivery has brought. */
  private final Set<DocId> introduced = new HashSet<>();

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
        .exceptionallyCompose(failure ->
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
            transaction, collection, docId, transaction.rights().ownership(collection, docId))) {
      missing.add(new Document(collection.collectionId(), docId));
    }
    return lookUp();
  }

  private CompletableFuture<Void> lookUp() {
    for (Document document : missing) {
      Runnable recordSuccess = services.recent.begin(peer(), document.docId);
      var lookup = services.lookups.request(peer(), document.collectionId, document.docId);
      requested.put(
          document,
          lookup.thenApply(stated -> {
            recordSuccess.run();
            return stated;
          }));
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

  /** Does nothing in a fleet, which closes every unknown document when it is applied. */
  @Override
  public void storeForWaiting(Transaction transaction, OfferedCommit first, DocId docId) {
    if (!rights(transaction, first.collection()).alwaysFollow()
        && UnknownRights.isAbsent(transaction, first.collection(), docId)) {
      store(transaction, first, docId, true);
    }
  }

  @Override
  public void store(Transaction transaction, OfferedCommit first, DocId docId) {
    store(transaction, first, docId, false);
  }

  private void store(Transaction transaction, OfferedCommit first, DocId docId, boolean isWaiting) {
    introduced.remove(docId);
    if (!hasStoredRights(transaction, docId)) {
      return;
    }
    CollectionVersion collection = first.collection();
    PeerRights rights = rights(transaction, collection);
    RightsStore.Ownership ownership = transaction.rights().ownership(collection, docId);
    boolean isNew = transaction.commits().tip(collection, docId).isEmpty();
    if (isNew && ownership != null && ownership.isPublic() && !rights.alwaysFollow()) {
      ownership = null; // it belongs to a document that was dropped
    }
    boolean isUnknown = ownership == null && isNew;
    if (isUnknown && rights.acceptProposed(docId)) {
      introduced.add(docId);
      return;
    }
    var document = new Document(collection.collectionId(), docId);
    CompletableFuture<Optional<DocumentRights>> stated = requested.get(document);
    if (stated == null
        ? needsLookup(transaction, collection, docId, ownership)
        : stated.isCompletedExceptionally()) {
      missing.add(document);
      if (request.docId() != null) { // a collection's commit can have further documents below it
        requireComplete();
      }
    } else if (isUnknown) {
      storeUnknown(
          transaction, first, docId, stated == null ? Optional.empty() : stated.join(), isWaiting);
    } else if (ownership == null) {
      services.warnings.warn(
          Notice.RIGHTS_STORED,
          request.peerId(),
          collection,
          docId,
          () -> UnknownRights.of(transaction, collection, docId).isPresent());
    }
  }

  /** Closes a new document whose owner has not arrived, or records that it is public. */
  private void storeUnknown(
      Transaction transaction,
      OfferedCommit first,
      DocId docId,
      Optional<DocumentRights> stated,
      boolean isWaiting) {
    CollectionVersion collection = first.collection();
    PeerRights rights = rights(transaction, collection);
    if (rights.alwaysFollow() || stated.filter(it -> !it.isPublic()).isPresent()) {
      rights.close(docId);
      if (!rights.alwaysFollow()) {
        var closed = new DocumentRights(DocumentRights.CLOSED, request.peerId());
        Deferred.ofRights(peer(), new RightsEntry(collection.collectionId(), docId, closed))
            .put(transaction.local(), context.clock().instant());
      }
      services.warnings.warn(Notice.RIGHTS_CLOSED, request.peerId(), collection, docId, () -> true);
    } else if (stated.isEmpty()) {
      if (!context.host().isConnected(peer())
          && UnknownRights.needsSender(transaction, first, docId)) {
        throw busy();
      }
      boolean isPublic = transaction.access().publicDocuments() == PublicDocuments.ALLOWED;
      if (!isPublic) {
        rights.close(docId);
      }
      Notice notice = isPublic ? Notice.RIGHTS_PUBLIC : Notice.RIGHTS_CLOSED;
      services.warnings.warn(notice, request.peerId(), collection, docId, () -> true);
    } else if (!isWaiting) {
      transaction
          .rights()
          .put(collection, docId, stated.get(), false); // no peer can claim it later
    }
  }

  /**
   * Trusts a peer that checks the rights of its users itself, and the source of a closed document.
   */
  @Override
  public boolean isTrusted(Transaction transaction, CollectionVersion collection, DocId docId) {
    if (!missing.isEmpty() || introduced.contains(docId)) {
      return true; // with missing rights, the transaction is discarded
    }
    RightsStore.Ownership ownership =
        hasStoredRights(transaction, docId)
            ? transaction.rights().ownership(collection, docId)
            : null;
    if (ownership == null || ownership.isPublic()) {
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
      Transaction transaction,
      CollectionVersion collection,
      DocId docId,
      RightsStore.@Nullable Ownership ownership) {
    PeerId peer = peer();
    PeerRights rights = rights(transaction, collection);
    boolean isNew = transaction.commits().tip(collection, docId).isEmpty();

    // Anyone can register an owner here by creating the same document, so an authority decides.
    boolean isUnconfirmed =
        (ownership == null || !ownership.isConfirmed())
            && rights.areAccepted()
            && context.isAuthority(peer);
    boolean isClosed =
        ownership != null
            && ownership.isClosed()
            && !rights.alwaysFollow()
            && ownership.creator().equals(request.peerId());
    // A stored copy that has come without rights is excluded, because it stays public.
    boolean isUnchecked =
        !isNew
            && !rights.alwaysFollow()
            && services.recent.isDue(peer, docId)
            && UnknownRights.of(transaction, collection, docId).isEmpty();
    return (isUnconfirmed || isClosed || isUnchecked || (ownership == null && isNew))
        && rights.areRequested(services.support.mayHaveRights(peer));
  }

  /**
   * Returns false with external access control, and for a malformed DocID, which the merge rejects.
   */
  private static boolean hasStoredRights(Transaction transaction, DocId docId) {
    return !transaction.access().isExternal() && DocumentKey.of(0, docId) != null;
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
