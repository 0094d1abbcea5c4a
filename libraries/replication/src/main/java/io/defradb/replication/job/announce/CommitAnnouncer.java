package io.defradb.replication.job.announce;

import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.event.EventBus;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.Standing;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.protocol.push.BundledBlocks;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.topic.CommitTopics;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Publishes this node's new commits to subscribing peers on the pub/sub topics of their document
 * and collection. It reads the log, so only stored commits are announced; those of other nodes are
 * not repeated. Best effort: commits made while no peer is connected are skipped. {@link
 * DirectAnnouncements} takes the commits that gossip must not carry.
 */
public final class CommitAnnouncer implements AutoCloseable {
  private static final int PEERS_PER_MILLISECOND = 20;
  private static final int BATCH = 128;

  private final Database database;
  private final CommitTopics topics;
  private final PeerId self;

  /** The commits that the next announcement brings along. */
  private final Set<Cid> unannounced = new HashSet<>();

  private final ConnectedSubscribers connectedSubscribers;
  private final SubscriberNotifier subscriberNotifier;
  private final DirectAnnouncements direct;
  private final EventLoop loop;
  private final AnnouncementThrottle throttle = new AnnouncementThrottle();
  private final EventBus.Subscription subscription;
  private final Task task;

  /** The messages of the current run. */
  private final List<Announcement> batch = new ArrayList<>();

  /** The commits that were read and have no message yet. They wait for a retry after a failure. */
  private final Queue<OwnCommit> unbuilt = new ArrayDeque<>();

  /** The last failure of the current run. */
  private @Nullable RuntimeException failure;

  private final AtomicLong seen = new AtomicLong();
  private volatile long newest;

  /** A message about a document or collection, with its receivers. */
  private record Announcement(String id, Bytes message, Predicate<PeerId> isRecipient) {}

  /** A commit of this node, with the earlier commits that its announcement brings along. */
  private record OwnCommit(
      DirectAnnouncements.Change change, boolean isOpenToAll, Set<Cid> unannounced) {}

  /** Creates an announcer that starts with the next commit. */
  public CommitAnnouncer(
      Database database,
      CommitTopics topics,
      PeerId self,
      EventBus events,
      Scheduler scheduler,
      ConnectedSubscribers connectedSubscribers) {
    this.database = database;
    this.topics = topics;
    this.self = self;
    this.loop = scheduler.loop();
    this.task = scheduler.task("Announcing commits", Backoff.LOCAL, this::run);
    this.connectedSubscribers = connectedSubscribers;
    this.direct =
        new DirectAnnouncements(database, topics, self, connectedSubscribers, scheduler.workers());
    this.subscriberNotifier = new SubscriberNotifier(topics, connectedSubscribers, loop);
    this.newest = database.read(transaction -> transaction.log().newestSeq());
    this.seen.set(newest);
    this.subscription = events.subscribe(event -> advanced(event.lastSeq()));
  }

  /** Handles a new commit. Called on the committing thread. */
  private void advanced(long lastSeq) {
    newest = lastSeq;
    if (!skipUnheard() && lastSeq > seen.get()) { // a node without peers needs no run
      task.request(gathering());
    }
  }

  /**
   * Returns how long commits are collected for one run. A hub receives them from all its devices.
   */
  private Duration gathering() {
    return connectedSubscribers.rules().allowsBroadcast()
        ? Duration.ZERO
        : Duration.ofMillis(connectedSubscribers.count() / PEERS_PER_MILLISECOND);
  }

  /** Skips the commits so far if no peer is connected, and returns whether it did. */
  private boolean skipUnheard() {
    long last = newest;
    boolean isUnheard = connectedSubscribers.count() == 0;
    if (isUnheard) {
      seen.accumulateAndGet(last, Math::max);
    }
    return isUnheard;
  }

  private CompletionStage<Outcome> run() {
    List<DirectAnnouncements.Change> changes = new ArrayList<>();
    failure = null;
    attempt(() -> {
      throttle.takeDue(loop.nanoTime()).forEach(this::announceHeldBack);
      readLog(changes);
    });
    CompletionStage<Void> published = publishSubscribed();
    return (changes.isEmpty() ? published : published.thenCompose(done -> direct.announce(changes)))
        .handle((done, unsent) -> failure == null ? next() : Outcome.failed(failure));
  }

  /** Runs a step that reads the store. The commits before a failure are still announced. */
  private void attempt(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  private Outcome next() {
    Duration delay =
        newest - seen.get() >= BATCH
            ? Duration.ZERO
            : newest > seen.get() ? gathering() : throttle.delay(loop.nanoTime());
    return delay == null ? Outcome.DONE : new Outcome.Repeat(delay);
  }

  private void readLog(List<DirectAnnouncements.Change> changes) {
    if (skipUnheard() || !unbuilt.isEmpty()) {
      return;
    }
    try (Transaction transaction = database.begin(true);
        LogReader.Entries entries = transaction.log().after(seen.get())) {
      LogEntry next = entries.next();
      for (int i = 0; i < BATCH && next != null; i++) {
        LogEntry entry = next;
        seen.accumulateAndGet(entry.seq(), Math::max); // even if it cannot be announced
        next = entries.next();
        if (next != null && isPartOfCreation(entry, next)) {
          unannounced.add(Objects.requireNonNull(entry.cid()));
          continue;
        }
        CollectionVersion collection =
            transaction.catalog().byVersionId(entry.schemaVersionId()).orElse(null);
        PeerRules.Audience audience =
            connectedSubscribers.rules().audience(transaction, collection, entry.docId());
        boolean isGossiped = audience != PeerRules.Audience.READERS;
        if (!isGossiped || (collection != null && connectedSubscribers.rules().needsAdmissions())) {
          changes.add(
              new DirectAnnouncements.Change(
                  LoggedCollection.id(transaction, entry), entry, isGossiped));
        }
        if (isGossiped && collection != null && !(entry.origin() instanceof Origin.Remote)) {
          unbuilt.add(
              new OwnCommit(
                  new DirectAnnouncements.Change(collection.collectionId(), entry, true),
                  audience == PeerRules.Audience.EVERYBODY,
                  Set.copyOf(unannounced)));
        }
        unannounced.clear();
      }
    }
  }

  /** Reads blocks and syncs the disk only for the commits that have a subscriber. */
  private CompletionStage<Void> publishSubscribed() {
    if (unbuilt.isEmpty()) {
      return publish();
    }
    return topics
        .subscribers(unbuilt.stream().flatMap(it -> it.change.ids()).toList())
        .thenComposeAsync(
            found -> {
              unbuilt.removeIf(it -> !it.change.isSubscribed(found));
              attempt(this::buildMessages);
              return publish();
            },
            direct.workers());
  }

  private void buildMessages() {
    if (!unbuilt.isEmpty()) {
      try (Transaction transaction = database.beginSynced()) {
        while (!unbuilt.isEmpty()) {
          announce(transaction.commits(), unbuilt.remove());
        }
      }
    }
  }

  private CompletionStage<Void> publish() {
    PeerRules rules = connectedSubscribers.rules();
    List<Announcement> messages = rules.allowsBroadcast() ? List.copyOf(batch) : List.of();
    Predicate<PeerId> isFull = peer -> rules.standing(peer) == Standing.FULL;
    batch.clear();
    return CompletableFuture.allOf(
        messages.stream()
            .map(one ->
                topics
                    .publish(one.id, one.message, one.isRecipient.and(isFull))
                    .toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  /**
   * Returns whether a commit only begins a keyed create. It is not announced, so that peers apply
   * it together with the commit whose signature covers it.
   */
  private static boolean isPartOfCreation(LogEntry entry, LogEntry next) {
    return entry.kind() == LogEntry.Kind.DOCUMENT
        && entry.signer() == null
        && entry.height() <= 2
        && next.txnId() == entry.txnId()
        && next.heads().contains(entry.cid());
  }

  private void announce(CommitReader commits, OwnCommit own) {
    LogEntry entry = own.change.entry();
    boolean hasSlowPeers = connectedSubscribers.hasSlowPeers();
    boolean isWithParts = own.isOpenToAll && !hasSlowPeers; // slow peers request every block anyway
    for (Cid cid : commitsOf(entry)) {
      Bytes block = commits.raw(cid);
      if (block != null) {
        List<Bytes> below =
            isWithParts
                ? BundledBlocks.ofTopic(commits, cid, own.unannounced::contains).blocks()
                : List.of();
        var log = new PushLog(entry.docId(), cid, own.change.collectionId(), self, block, below);
        announceThrottled(log, own.isOpenToAll, hasSlowPeers);
      }
    }
  }

  private void announceThrottled(PushLog log, boolean isOpenToAll, boolean hasSlowPeers) {
    if (!hasSlowPeers) {
      announce(log, peer -> true);
    } else if (throttle.mayAnnounce(log, loop.nanoTime())) {
      announceToMixedPeers(log, isOpenToAll);
    } else {
      subscriberNotifier.notifySubscribers(log, false, isOpenToAll);
    }
  }

  /** Announces a commit that was held back for a while. */
  private void announceHeldBack(PushLog log) {
    try (Transaction transaction = database.begin(true)) {
      CollectionVersion collection =
          transaction.catalog().activeById(log.collectionId()).orElse(null);
      boolean isOpenToAll =
          connectedSubscribers.rules().audience(transaction, collection, log.docId())
              == PeerRules.Audience.EVERYBODY;
      announceToMixedPeers(log, isOpenToAll);
    }
  }

  /**
   * Announces a commit while slow peers are connected. They are called about long histories,
   * because after a gossip message they would traverse all of them.
   */
  private void announceToMixedPeers(PushLog log, boolean isOpenToAll) {
    subscriberNotifier.notifySubscribers(log, true, isOpenToAll);
    announce(
        log, isOpenToAll && log.isLong() ? connectedSubscribers::fetchesOnlyMissing : peer -> true);
  }

  private void announce(PushLog log, Predicate<PeerId> isRecipient) {
    Bytes message = log.encode();
    if (log.docId() != null) {
      batch.add(new Announcement(log.docId().text(), message, isRecipient));
    }
    batch.add(new Announcement(log.collectionId(), message, isRecipient));
  }

  /** Returns the commit to announce, or the heads of a document to which an actor gained access. */
  static List<Cid> commitsOf(LogEntry entry) {
    Cid cid = entry.cid();
    return switch (entry.kind()) {
      case DOCUMENT, COLLECTION -> cid == null ? List.of() : List.of(cid);
      case ACCESS -> entry.heads();
      case SCHEMA, RETURN, ERASURE, GAP -> List.of();
    };
  }

  @Override
  public void close() {
    task.close();
    subscription.close();
  }
}
