package io.defradb.replication.job.check;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.check.CheckReader;
import io.defradb.replication.gate.check.Copy;
import io.defradb.replication.gate.check.Copy.Presence;
import io.defradb.replication.gate.check.Transit;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.HeadSelection;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** This node's side of a check of one collection, in one snapshot. Not thread-safe. */
final class OwnDocuments {
  private final CheckContext context;
  private final PeerView view;
  private final Transaction transaction;
  private final CollectionVersion collection;
  private final Expectation expected;
  private final HeadSelection listing;
  private final Scope sent;
  private final Scope received;
  private final boolean hasMarkers;
  private final boolean isAuthority;
  private final boolean isOnlySent;

  /** The documents whose loss the account has. Their copy on this node is the only one left. */
  private final Set<DocId> keptAgainstDeletion;

  /** The log position up to which the hubs may have removed evicted documents for their age. */
  private final long expiredSeq;

  /** How far the peer should have one of this node's documents. */
  enum Duty {
    NONE,
    /** The peer should have the heads, if it has the document at all. */
    IF_STORED,
    /** The peer has sent the document and should still have it, but no flow sends it back. */
    UNSENT,
    FULL
  }

  /**
   * The state of a document on this node, before the node asks the peer.
   *
   * @param named the heads that the peer may learn
   * @param isComplete whether these are all heads
   * @param isReceived whether this copy matches the filter of the received documents
   * @param isOnlySent whether this copy is stored, and its type only flows up. The peer then shows
   *     its heads only if they were all made with this node's key
   */
  record Own(
      ChainHeads named,
      boolean isComplete,
      Presence presence,
      Duty duty,
      boolean isReceived,
      boolean isOnlySent,
      Transit.Stage stage,
      boolean isInKafka,
      boolean isKnownLost,
      long ageSeconds) {}

  /** Prepares the decisions. Throws if the collection is unknown, or a filter does not fit it. */
  OwnDocuments(CheckContext context, PeerView view, String collectionId, Expectation expected) {
    this.context = context;
    this.view = view;
    this.transaction = view.transaction();
    this.collection = CheckReader.require(context.gate().views(), view, collectionId);
    this.expected = expected;
    this.listing = view.listing(collection, true);
    this.sent = scope(expected.sent());
    this.received = scope(expected.received());
    this.isAuthority = context.rules().members().isAuthority(view.peer());
    this.isOnlySent = isAuthority && context.rules().flows().onlySends(collection);
    this.keptAgainstDeletion =
        Stream.of(Notice.DELETED_ID, Notice.DELETED_DOCUMENT)
            .filter(_ -> isOnlySent)
            .flatMap(it -> new NoticeStore(transaction).named(it, collection.name()).stream())
            .collect(Collectors.toSet());
    this.expiredSeq =
        new RetentionRecords(transaction, collection)
            .hubExpiry()
            .untilSeq(context.clock().instant().getEpochSecond());
    // No filter can be tested on an evicted document. A keeper has confirmed it, though.
    this.hasMarkers =
        sent.isWhole()
            || (isInFlow(received) && received.isWhole())
            || keepers().stream().anyMatch(keeper -> keeper.id().equals(view.peer()));
  }

  private Scope scope(String filter) {
    return filter.isEmpty()
        ? Scope.EMPTY
        : context.gate().views().scopes().require(transaction, collection, filter);
  }

  /** Returns whether a scope is this node's own choice, and not just all that the peer shows. */
  private boolean isInFlow(Scope scope) {
    return expected.isFlow() && !scope.equals(Scope.EMPTY);
  }

  /** Returns the nodes that should have what this node has evicted. */
  List<PeerAddresses> keepers() {
    var records = new RetentionRecords(transaction, collection);
    RetentionPolicy policy = records.policy();
    return (policy == null ? records.keepers() : policy.keepers())
        .stream().map(KeeperClient::parse).toList();
  }

  /** Returns the heads whose fingerprints are compared. */
  HeadSelection select() {
    Scope pulled = isInFlow(received) ? received : Scope.EMPTY;
    if (listing.viewer().isEmpty() && (sent.isWhole() || pulled.isWhole())) {
      return listing;
    }
    String viewer =
        String.join(
            "\n",
            "own",
            listing.viewer(),
            collection.versionId(),
            sent.filter(),
            pulled.filter(),
            Boolean.toString(hasMarkers),
            Boolean.toString(expected.isFlow() && isAuthority));
    return new HeadSelection(
        collection,
        viewer,
        docId ->
            (sent.contains(docId) || pulled.contains(docId) || isEvictedOrMovedOut(docId))
                && isVisible(docId),
        _ -> true);
  }

  private boolean isEvictedOrMovedOut(DocId docId) {
    var copy = new Copy(transaction, collection, docId);
    return copy.presence() == Presence.EVICTED
        ? hasMarkers
        : (sent.lastSharedSeq(docId) > 0 && copy.receivedHeads().size() < copy.heads().size())
            || !leftHeads(copy).isEmpty();
  }

  /** Returns the received heads of a document outside the flows, which a restored hub may lack. */
  private List<Cid> leftHeads(Copy copy) {
    return expected.isFlow() && isAuthority ? copy.receivedHeads() : List.of();
  }

  /** Returns whether a policy lets the peer see a document. */
  private boolean isVisible(DocId docId) {
    return listing.isVisible().test(docId)
        || (view.pushed().isTrusted() && view.pushed().contains(collection.collectionId(), docId));
  }

  /** Returns whether a document is within the flow in either direction. */
  boolean contains(DocId docId) {
    return sent.contains(docId) || received.contains(docId);
  }

  /**
   * Returns a head of the oldest marker after which none has expired; {@code null} if none has
   * expired at all.
   */
  @Nullable Cid oldestMarked() {
    if (Copy.unmarkedUntil(transaction, collection).isEmpty()) {
      return null;
    }
    var forgotten = new Forgotten(transaction, collection);
    boolean expireAlike = forgotten.isWriteOnce();
    boolean hasLastingExpired = new RetentionRecords(transaction, collection).hasLastingExpired();
    long lastingUntil = forgotten.untilLasting();
    boolean isLastingLater = lastingUntil >= forgotten.until(Forgotten.Cause.EXPIRY);
    Eviction oldest = null;
    try (Cursor markers =
        transaction.markers().evictions(collection.collectionId(), ChainHeads.COLLECTION, null)) {
      while (markers.next()) {
        Eviction marker = transaction.markers().decode(markers.value());
        if (!marker.heads().isEmpty()
            && (expireAlike || marker.isLasting() == (hasLastingExpired && isLastingLater))
            && (expireAlike || !marker.isLasting() || marker.epochSecond() >= lastingUntil)
            && (oldest == null || marker.seq() < oldest.seq())) {
          oldest = marker;
        }
      }
    }
    return oldest == null || !hasMarkers ? null : oldest.heads().getFirst();
  }

  /** Reads some documents. */
  List<Own> read(List<DocId> docIds) {
    Transit pushes = expected.pushes(transaction, view.peer(), collection);
    return docIds.stream().map(docId -> read(docId, pushes)).toList();
  }

  private Own read(DocId docId, Transit pushes) {
    var copy = new Copy(transaction, collection, docId);
    boolean isStored = copy.presence() == Presence.STORED;
    boolean isReceived = isStored && isInFlow(received) && received.contains(docId);
    List<Cid> heads = List.of();
    Duty duty = Duty.NONE;
    if (copy.presence() == Presence.EVICTED && hasMarkers && isVisible(docId)) {
      heads = copy.heads();
      if (!copy.isWithFormerHubs()) {
        boolean hasExpired = copy.seq() <= expiredSeq && !copy.isKnownLost();
        duty = hasExpired || copy.mayBeHidden(collection) ? Duty.IF_STORED : Duty.FULL;
      }
    } else if (isStored && isVisible(docId)) {
      heads = sent.sharedHeads(docId, copy.heads());
      if (!heads.isEmpty()) {
        duty = isPushed(docId) ? Duty.FULL : Duty.IF_STORED;
        List<Cid> left = leftHeads(copy);
        if (!heads.containsAll(left) && pushes.of(docId, copy.seq()) == Transit.Stage.DONE) {
          // The document has changed after it had left the filter, and no push covers that.
          heads = Stream.concat(heads.stream(), left.stream()).distinct().toList();
          duty = Duty.UNSENT;
        }
      } else if (isReceived) {
        heads = copy.receivedHeads();
        duty = isAuthority ? Duty.UNSENT : Duty.NONE;
      } else {
        heads = leftHeads(copy);
        duty = heads.isEmpty() ? Duty.NONE : Duty.UNSENT;
      }
    }
    Instant now = context.clock().instant();
    return new Own(
        new ChainHeads(docId, heads),
        Set.copyOf(heads).equals(Set.copyOf(copy.heads())),
        copy.presence(),
        duty,
        isReceived,
        isStored && isOnlySent && !keptAgainstDeletion.contains(docId),
        isStored && duty != Duty.UNSENT ? pushes.of(docId, copy.seq()) : Transit.Stage.DONE,
        copy.isInKafka(),
        copy.isKnownLost(),
        copy.time(collection.collectionId()).map(it -> Copy.ageSeconds(it, now)).orElse(0L));
  }

  /** A filtered replicator pushes a deleted or moved document only if it has pushed it before. */
  private boolean isPushed(DocId docId) {
    return sent.isWhole()
        || view.pushed().contains(collection.collectionId(), docId)
        || (sent.contains(docId)
            && transaction.documents(Principal.NODE).get(collection, docId, false).isPresent());
  }
}
