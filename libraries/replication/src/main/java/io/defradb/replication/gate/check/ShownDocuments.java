package io.defradb.replication.gate.check;

import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.check.Copy.Holding;
import io.defradb.replication.gate.check.Copy.Presence;
import io.defradb.replication.gate.check.Inquiry.State;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.HeadSelection;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The documents of one collection that a check shows to a peer: those that it may read, and those
 * whose newest commits it has written. No filter can be tested on an evicted document, so only a
 * peer without a filter sees these. Not thread-safe.
 */
final class ShownDocuments {
  private final PeerView view;
  private final Scopes scopes;
  private final Optional<String> memberDid;
  private final Transaction transaction;
  private final CollectionVersion collection;
  private final HeadSelection listing;
  private final Scope sent;
  private final Scope wanted;

  /** Prepares the decisions. Throws if {@code filter}, which the peer has sent, does not fit. */
  ShownDocuments(PeerView view, Views views, CollectionVersion collection, String filter) {
    this.view = view;
    this.scopes = views.scopes();
    this.memberDid = views.rules().members().memberDid(view.peer());
    this.transaction = view.transaction();
    this.collection = collection;
    this.listing = view.listing(collection, false);
    Scope readable = view.scope(collection.collectionId());
    this.sent = readable.isWhole() ? scope(view.sentFilter(collection).orElse("")) : readable;
    this.wanted = scope(filter);
  }

  private Scope scope(String filter) {
    return filter.isEmpty() ? Scope.EMPTY : scopes.require(transaction, collection, filter);
  }

  /** Returns the heads that the peer compares with its own. */
  HeadSelection select(CheckedSet set) {
    Scope own = scope(set.ownFilter());
    long since =
        Optional.ofNullable(set.since())
            .flatMap(transaction.commits()::entry)
            .filter(this::mayKnow)
            .map(LogEntry::seq)
            .orElse(0L);
    boolean isWhole = sent.isWhole() && wanted.isWhole() && own.equals(Scope.EMPTY) && since == 0;
    String viewer =
        isWhole
            ? listing.viewer()
            : String.join(
                "\n",
                "shown",
                listing.viewer(),
                collection.versionId(),
                sent.filter(),
                wanted.filter(),
                own.equals(Scope.EMPTY) ? "" : view.peer() + own.filter(),
                Long.toString(since));
    return new HeadSelection(
        collection,
        viewer,
        docId ->
            (isSelected(docId) || (own.contains(docId) && isWritten(copy(docId))))
                && (since == 0 || copy(docId).seq() >= since),
        docId -> {
          Copy copy = copy(docId);
          return !copy.isInKafka() && (listing.isListed().test(docId) || isWritten(copy));
        },
        sent.isWhole() && wanted.isWhole() ? null : slices(own));
  }

  private List<Slice> slices(Scope own) {
    List<Slice> slices = new ArrayList<>(view.slices(collection, List.of(sent, wanted)));
    slices.addAll(
        own.required().isEmpty() && !own.equals(Scope.EMPTY)
            ? view.contributions(false)
            : view.slices(collection, List.of(own)));
    return slices;
  }

  private boolean isSelected(DocId docId) {
    return wanted.contains(docId)
        && (sent.filter().equals(wanted.filter()) || sent.contains(docId))
        && listing.isVisible().test(docId);
  }

  private boolean isWritten(Copy copy) {
    return copy.hasOnlyHeads(entry ->
        view.hasDelivered(entry)
            || memberDid.filter(did -> did.equals(entry.signer())).isPresent());
  }

  private boolean mayKnow(LogEntry entry) {
    return view.mayKnow(collection, entry) || view.mayCheckDelivery(entry);
  }

  private Copy copy(DocId docId) {
    return new Copy(transaction, collection, docId);
  }

  /** Returns the state of a document that the peer has named. Every peer gets erasure orders. */
  State describe(ChainHeads named, Transit transit, Instant now) {
    DocId docId = named.docId();
    Copy copy = copy(docId);
    long age = copy.time(collection.collectionId()).map(it -> Copy.ageSeconds(it, now)).orElse(0L);
    if (copy.presence() == Presence.ERASED) {
      return new State(Holding.NOT_ALL, Presence.ERASED, List.of(), false, false, false, age);
    }
    Holding holding =
        copy.holding(
            named.heads(),
            entry -> mayKnow(entry) || view.mayConfirm(collection, entry),
            view.mayKnowRemoved(collection, docId));
    List<Cid> heads = shownHeads(docId, copy);
    if (heads.isEmpty() && hasEvictedOthers(named, copy)) {
      return new State(holding, Presence.EVICTED, List.of(), false, false, true, age);
    }
    if (holding == Holding.ALL
        && !named.heads().isEmpty()
        && (heads.isEmpty() || new ChainHeads(docId, heads).equals(named))) {
      return heads.isEmpty() && hasMovedOut(named, copy) ? State.MOVED_OUT : State.EQUAL;
    }
    if (heads.isEmpty()) {
      boolean isForgotten =
          copy.presence() == Presence.EVICTED && view.mayKnowRemoved(collection, docId);
      return State.hidden(isForgotten ? holding : Holding.NOT_ALL, Presence.ABSENT);
    }
    // Replication does not return the commits that the peer has delivered.
    boolean isUnderway =
        transit.of(docId, copy.seq()) == Transit.Stage.UNDERWAY
            && !copy.hasOnlyHeads(view::hasDelivered);
    return new State(
        holding, copy.presence(), heads, isSelected(docId), isUnderway, copy.isInKafka(), age);
  }

  /**
   * Returns whether a version that the peer names matches its filter, although no state of this
   * node's copy has. Concurrent changes can reach another hub in an order in which the copy does.
   */
  private boolean hasMovedOut(ChainHeads named, Copy copy) {
    DocId docId = named.docId();
    return copy.presence() == Presence.STORED
        && !named.isCollection()
        && !named.heads().containsAll(copy.heads())
        && !wanted.contains(docId)
        && !sent.contains(docId)
        && listing.isVisible().test(docId)
        && named.heads().stream().anyMatch(head -> sent.containsVersion(docId, head));
  }

  /**
   * Returns whether only Kafka has a state of a document other than the one that the peer names. No
   * filter can be tested on that state, so its heads stay hidden.
   */
  private boolean hasEvictedOthers(ChainHeads named, Copy copy) {
    return copy.isInKafka()
        && !named.heads().isEmpty()
        && !named.heads().containsAll(copy.heads())
        && !wanted.equals(Scope.EMPTY)
        && !sent.equals(Scope.EMPTY)
        && view.mayKnowRemoved(collection, named.docId());
  }

  private List<Cid> shownHeads(DocId docId, Copy copy) {
    if (isWritten(copy)) {
      return copy.heads();
    }
    return listing.isVisible().and(listing.isListed()).test(docId)
        ? sent.sharedHeads(docId, copy.heads())
        : List.of();
  }
}
