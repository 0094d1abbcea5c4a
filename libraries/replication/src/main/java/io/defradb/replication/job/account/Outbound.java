package io.defradb.replication.job.account;

import io.defradb.db.DeliveryProgress.Undelivered;
import io.defradb.db.Transaction;
import io.defradb.db.account.DeliveryMarks;
import io.defradb.db.account.Notice;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.job.account.Destinations.Kind;
import io.defradb.replication.job.replicator.Backlog;
import io.defradb.replication.job.replicator.ExaminedLogs;
import io.defradb.replication.job.replicator.FilterCompiler;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The progress of a node's writes towards their destinations, in one snapshot. Not thread-safe. */
final class Outbound {
  final Transaction transaction;
  final Destinations destinations;

  /** The backlog of each peer. */
  final List<Backlog> backlogs;

  private final Scopes scopes;

  private Outbound(
      Transaction transaction, Destinations destinations, List<Backlog> backlogs, Scopes scopes) {
    this.transaction = transaction;
    this.destinations = destinations;
    this.backlogs = backlogs;
    this.scopes = scopes;
  }

  /** Reads the progress of a sync or a fleet. */
  static Outbound of(
      Transaction transaction,
      Destinations destinations,
      FilterCompiler compiler,
      Scopes scopes,
      ExaminedLogs examined) {
    List<Backlog> backlogs =
        destinations.peers().stream()
            .map(peer ->
                Backlog.planned(
                    transaction,
                    peer.orElse(null),
                    destinations.pushed(),
                    compiler,
                    scopes,
                    examined))
            .toList();
    return new Outbound(transaction, destinations, backlogs, scopes);
  }

  /** Reads the progress of stored replicators. */
  static Outbound ofReplicators(
      Transaction transaction,
      List<PeerId> peers,
      FilterCompiler compiler,
      Scopes scopes,
      ExaminedLogs examined) {
    var destinations =
        new Destinations(
            Kind.REPLICATOR, Map.of(), Set.of(), peers.stream().map(Optional::of).toList());
    List<Backlog> backlogs =
        peers.stream().map(peer -> Backlog.stored(transaction, peer, compiler, examined)).toList();
    return new Outbound(transaction, destinations, backlogs, scopes);
  }

  /** Returns the backlog that counts: the smallest of a device, and otherwise the largest. */
  Optional<Backlog> counting() {
    Comparator<Backlog> bySize = Comparator.comparingLong(backlog -> backlog.size().documents());
    if (!needsOnePeer()) {
      return backlogs.stream().min(bySize.reversed());
    }
    // The backlog of a former hub only grows, so it is not counted while another backlog is short.
    return backlogs.stream()
        .filter(it -> backlogs.size() > 1 && it.isShort())
        .min(bySize)
        .or(() -> backlogs.stream().min(bySize));
  }

  /** Returns the size of the backlog that counts, with the oldest change that any peer needs. */
  Backlog.Size pending() {
    Backlog.Size size = counting().map(Backlog::size).orElse(Backlog.Size.EMPTY);
    return needsOnePeer()
        ? size
        : new Backlog.Size(
            size.documents(),
            backlogs.stream()
                .flatMap(backlog -> Stream.ofNullable(backlog.size().oldest()))
                .min(Instant::compareTo)
                .orElse(null),
            size.byCollection());
  }

  /** Returns whether no change up to a log position is pending. */
  boolean isPushed(long lastSeq) {
    Predicate<Backlog> isDone = backlog -> backlog.isDone(lastSeq);
    return needsOnePeer() ? backlogs.stream().anyMatch(isDone) : backlogs.stream().allMatch(isDone);
  }

  /** Returns whether a commit counts as delivered once one peer has it. */
  boolean isSufficient(PeerId peer) {
    return needsOnePeer()
        ? destinations.peers().contains(Optional.of(peer))
        : destinations.peers().equals(List.of(Optional.of(peer)));
  }

  /** Returns the rules of the collections that a sync or a fleet exchanges. */
  List<WithheldRule> rules() {
    return destinations.shared().stream()
        .sorted()
        .flatMap(name -> transaction.catalog().activeByName(name).stream())
        .flatMap(collection -> rule(collection).stream())
        .toList();
  }

  private Optional<WithheldRule> rule(CollectionVersion collection) {
    return backlogs.isEmpty()
            || collection.isView()
            || !destinations.shared().contains(collection.name())
        ? Optional.empty()
        : Optional.of(new WithheldRule(this, collection, scopes));
  }

  /** Returns whether writes that are withheld for a reason were meant to be delivered. */
  boolean isFault(Notice reason) {
    return destinations.kind() != Kind.SYNC || !Destinations.EXPECTED_BY_SYNC.contains(reason);
  }

  /**
   * Returns the position up to which no commit of a collection is pending; empty = none is sent.
   */
  OptionalLong confirmedSeq(String collectionId) {
    LongStream positions =
        backlogs.stream()
            .filter(backlog -> backlog.covers(collectionId))
            .mapToLong(backlog -> backlog.confirmedSeq(collectionId));
    return needsOnePeer() ? positions.max() : positions.min();
  }

  /** Returns the commits of a collection that are pending, or withheld against their intent. */
  Undelivered undelivered(CollectionVersion collection) {
    String id = collection.collectionId();
    WithheldRule rule = rule(collection).orElse(null);
    List<Backlog> covering = backlogs.stream().filter(backlog -> backlog.covers(id)).toList();
    if (rule == null && covering.isEmpty()) {
      return Undelivered.NONE;
    }
    Predicate<LogEntry> test =
        entry -> {
          DocId docId = Objects.requireNonNull(entry.docId());
          Predicate<Backlog> lacks = backlog -> backlog.lacks(collection, docId, entry.seq());
          boolean isPending =
              needsOnePeer()
                  ? !covering.isEmpty() && covering.stream().allMatch(lacks)
                  : covering.stream().anyMatch(lacks);
          return isPending
              || (rule != null
                  && rule.reason(docId, entry.seq(), 0).filter(this::isFault).isPresent());
        };
    return new Undelivered(DeliveryMarks.read(transaction.local(), id).completeSeq(), test);
  }

  /** On a hub, returns the commits that devices have delivered to it, and another hub lacks. */
  Undelivered unrelayed(CollectionVersion collection, String hubId) {
    List<String> hubs =
        destinations.peers().stream().map(it -> it.map(PeerId::toString).orElse("")).toList();
    if (destinations.kind() != Kind.HUB || !hubs.contains(hubId)) {
      return Undelivered.NONE;
    }
    Backlog backlog = backlogs.get(hubs.indexOf(hubId));
    return new Undelivered(
        backlog.confirmedSeq(collection.collectionId()),
        entry ->
            entry.kind() == LogEntry.Kind.DOCUMENT
                && entry.origin() instanceof Origin.Remote sender
                && !hubs.contains(sender.peerId())
                && backlog.lacks(collection, Objects.requireNonNull(entry.docId()), entry.seq()));
  }

  private boolean needsOnePeer() {
    return destinations.kind() == Kind.DEVICE;
  }
}
