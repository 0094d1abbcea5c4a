package io.defradb.replication.gate.reader;

import io.defradb.db.Catalog;
import io.defradb.db.DocumentSummary;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.FirstCommit;
import io.defradb.db.retention.keeper.Ancestry;
import io.defradb.db.retention.keeper.Claim;
import io.defradb.db.retention.keeper.Confirmation;
import io.defradb.db.retention.keeper.Confirmation.Verdict;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.db.retention.keeper.Keeper;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.summary.SummaryReader;
import io.defradb.db.retention.summary.SummaryRequest;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.KeeperPosition;
import io.defradb.replication.gate.Inheritance;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.PeerView;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a peer use this node as its keeper, for the commits that it may know of. All others look
 * like commits that this node lacks. Thread-safe and non-blocking.
 */
public final class KeeperReader {
  private final Keeper keeper;
  private final InstantSource clock;

  /**
   * The response to a request for a confirmation.
   *
   * @param isRestored whether a restore, a truncation or a drop has voided the last confirmation
   * @param position an encoded {@link KeeperPosition} that is on the disk; empty if nothing was
   *     confirmed
   * @param received the collection if the peer's commits of it are applied, otherwise {@code null}
   */
  public record Confirmed(
      Confirmation confirmation,
      boolean isRestored,
      Bytes position,
      @Nullable CollectionVersion received) {}

  public KeeperReader(Keeper keeper, InstantSource clock) {
    this.keeper = keeper;
    this.clock = clock;
  }

  /** Confirms the claims that the peer may make. {@code last} is its last position, or empty. */
  public CompletionStage<Confirmed> confirm(
      PeerAccess caller, ConfirmationRequest request, Bytes last) {
    return caller
        .read(
            view -> view.collection(request.collectionId()).map(it -> admitted(view, it, request)))
        .thenCompose(admitted ->
            caller.readAs(
                null,
                view ->
                    admitted
                        .map(it -> confirm(view, it, last))
                        .orElseGet(() -> refuse(view, request, last))));
  }

  private Confirmed confirm(PeerView view, ConfirmationRequest request, Bytes last) {
    // The view is older than the verdicts, so a removal between them voids the new position.
    KeeperPosition current = KeeperPosition.current(view.transaction(), request.collectionId());
    KeeperPosition previous = KeeperPosition.decode(last);
    boolean isRestored =
        previous.isOfOtherLog(view.transaction().log()) || previous.hasOtherRemovals(current);
    Confirmation confirmation = keeper.confirm(request);
    boolean isSynced =
        !request.isPreview() && !confirmation.verdicts().stream().allMatch(Verdict.MISSING::equals);
    return new Confirmed(
        confirmation,
        isRestored,
        isSynced ? current.encode() : Bytes.EMPTY,
        view.collection(request.collectionId()).filter(view::receives).orElse(null));
  }

  /** The documents of a dropped collection are missing, while other causes may be temporary. */
  private static Confirmed refuse(PeerView view, ConfirmationRequest request, Bytes last) {
    String reason = "it lacks the collection, or does not exchange it with this node";
    if (isDropped(view.transaction().catalog(), request.collectionId())) {
      var verdicts = Collections.nCopies(request.claims().size(), Verdict.MISSING);
      return new Confirmed(
          new Confirmation(reason, false, verdicts), !last.isEmpty(), Bytes.EMPTY, null);
    }
    return new Confirmed(
        Confirmation.refusal(reason),
        KeeperPosition.decode(last).isOfOtherLog(view.transaction().log()),
        Bytes.EMPTY,
        null);
  }

  /** A collection is not dropped if another one has taken its name, and perhaps its documents. */
  private static boolean isDropped(Catalog catalog, String collectionId) {
    return catalog.isRemoved(collectionId)
        && catalog.removedUpTo().containsKey(collectionId)
        && catalog.versionsOf(collectionId).stream()
            .noneMatch(version -> catalog.activeByName(version.name()).isPresent());
  }

  private static ConfirmationRequest admitted(
      PeerView view, CollectionVersion collection, ConfirmationRequest request) {
    boolean isForgetting = new RetentionRecords(view.transaction(), collection).policy() != null;
    return new ConfirmationRequest(
        request.collectionId(),
        request.connector(),
        request.isPreview(),
        request.claims().stream()
            .map(claim -> admitted(view, collection, claim, isForgetting))
            .toList());
  }

  /**
   * Returns a claim without heads, which is never confirmed, unless the peer may make it. A cut
   * keeps the document on this node permanently. If the peer may not demand that, a node that
   * removes nothing still confirms that it has the commits.
   */
  private static Claim admitted(
      PeerView view, CollectionVersion collection, Claim claim, boolean isForgetting) {
    DocId docId = claim.docId();
    String id = collection.collectionId();
    DocumentMarkers markers = view.transaction().markers().of(id, docId);
    var denied = new Claim(docId, List.of(), false);
    for (Cid head : claim.heads()) {
      LogEntry entry = view.transaction().commits().entry(head).orElse(null);
      Eviction eviction = markers.eviction();
      boolean isRemoved =
          markers.fingerprint(head) > 0 || (eviction != null && eviction.contains(head));
      boolean isShown =
          entry != null
              && docId.equals(entry.docId())
              && (view.mayKnow(collection, entry)
                  || (!claim.isCut() && view.mayConfirm(collection, entry)));
      if (!isShown && !(isRemoved && view.mayKnowRemoved(collection, docId))) {
        return denied;
      }
    }
    if (!claim.isCut() || claim.heads().isEmpty()) {
      return new Claim(docId, claim.heads(), false);
    }
    if (view.mayRelyOn(id, docId, claim.heads())) {
      return claim;
    }
    return isForgetting || markers.eviction() != null
        ? denied
        : new Claim(docId, claim.heads(), false);
  }

  /** Returns the heights of the blocks below some heads, see {@link Ancestry#heights}. */
  public CompletionStage<List<Long>> heights(
      PeerAccess caller, String collectionId, DocId docId, List<Cid> heads, List<Cid> blocks) {
    return caller
        .read(view -> {
          CollectionVersion collection = require(view, collectionId);
          return heads.stream()
              .map(view.transaction().commits()::entry)
              .allMatch(
                  head -> head.filter(it -> view.mayKnowAncestors(collection, it)).isPresent());
        })
        .thenCompose(isKnown ->
            caller.readAs(
                null,
                view ->
                    Ancestry.heights(
                        view.transaction(),
                        require(view, collectionId),
                        docId,
                        isKnown ? heads : List.of(),
                        blocks)));
  }

  /** Returns the summary of a state that the peer may read, or that it has written. */
  public CompletionStage<DocumentSummary> summary(
      PeerAccess caller, String collectionId, SummaryRequest request) {
    return caller
        .read(view -> summary(view, require(view, collectionId), request))
        .thenApply(found -> found.orElseThrow(SummaryReader::unavailable));
  }

  private static Optional<DocumentSummary> summary(
      PeerView view, CollectionVersion collection, SummaryRequest request) {
    Transaction transaction = view.transaction();
    DocId docId = request.docId();
    Function<Cid, Optional<LogEntry>> own =
        cid ->
            transaction
                .commits()
                .entry(cid)
                .filter(it ->
                    docId.equals(it.docId())
                        && (view.mayFetchBack(it)
                            || view.inherits(it)
                            || (view.isHub() && it.origin() instanceof Origin.Remote)));
    long shared = view.scope(collection.collectionId()).lastSharedSeq(docId);
    // A peer that keeps writing asks with heads that have not arrived, and its first commit cannot
    // be undone.
    Stream<Cid> newest =
        request.height() == Long.MAX_VALUE
            ? transaction.commits().compositeHeads(docId).stream().flatMap(List::stream)
            : Stream.empty();
    long lastSeq =
        Stream.concat(request.blocks().stream(), newest)
            .flatMap(cid -> own.apply(cid).stream())
            .mapToLong(LogEntry::seq)
            .reduce(shared, Math::max);
    if (lastSeq == 0 || !view.mayName(collection.collectionId(), docId)) {
      return Optional.empty();
    }
    Predicate<Cid> isShown =
        cid ->
            own.apply(cid).isPresent()
                || transaction.commits().entry(cid).filter(it -> it.seq() <= shared).isPresent();
    List<LogEntry> first = creation(transaction, collection, docId, isShown);
    return Optional.of(new SummaryReader(transaction, collection, request).read(first, lastSeq))
        .filter(found -> lastSeq == shared || found.commits().stream().allMatch(isShown))
        // A hub takes only signed commits from a device that does not send the document.
        .map(found -> shared == 0 && view.isHub() ? found.withoutIncluded() : found);
  }

  /** Returns the first commit, and for a key the following ones up to the first values. */
  private static List<LogEntry> creation(
      Transaction transaction, CollectionVersion collection, DocId docId, Predicate<Cid> isShown) {
    List<LogEntry> entries = new ArrayList<>();
    LogEntry next = FirstCommit.entry(transaction, collection, docId).orElse(null);
    while (next != null) {
      LogEntry last = next;
      entries.add(last);
      next =
          transaction
              .log()
              .entry(last.seq() + 1)
              .filter(it -> Inheritance.isShared(collection, last) && docId.equals(it.docId()))
              .filter(it -> it.heads().contains(last.cid()) && isShown.test(it.cid()))
              .orElse(null);
    }
    return entries;
  }

  /** Returns the seconds since each commit was applied; 0 for an unknown commit. */
  public CompletionStage<List<Long>> ages(
      PeerAccess caller, String collectionId, List<Cid> commits) {
    return caller.read(view -> {
      CollectionVersion collection = require(view, collectionId);
      return commits.stream()
          .map(cid -> known(view, collection, cid).map(this::age).orElse(0L))
          .toList();
    });
  }

  private long age(LogEntry entry) {
    return Math.max(1, Duration.between(entry.time(), clock.instant()).toSeconds() + 1);
  }

  private static Optional<LogEntry> known(PeerView view, CollectionVersion collection, Cid commit) {
    return view.transaction()
        .commits()
        .entry(commit)
        .filter(entry -> view.mayKnow(collection, entry));
  }

  private static CollectionVersion require(PeerView view, String collectionId) {
    return view.collection(collectionId)
        .orElseThrow(
            () -> new DefraException(ErrorCode.COLLECTION_NOT_FOUND, "collection not found"));
  }
}
