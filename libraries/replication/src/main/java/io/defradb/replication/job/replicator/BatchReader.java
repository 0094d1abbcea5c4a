package io.defradb.replication.job.replicator;

import io.defradb.acp.Principal;
import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.pacing.FlowGroup;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.replication.job.replicator.DocumentSelection.Occasion;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the next batch of documents and commits that this node pushes to a replication peer. It
 * alternates between existing documents and the log, so that new commits need not wait for a large
 * number of existing documents.
 */
final class BatchReader {
  private final Database database;
  private final Supplier<PushItems> readers;
  private final PeerId peer;
  private final PushTarget target;
  private final PushRecipient recipient;
  private final DocumentMatcher matcher;
  private final FlowPacer pacer;
  private final ForgottenDocuments forgotten;
  private final LogReplay replay;

  /** The collections whose last batch had existing documents, so that the log comes next. */
  private final Set<String> logNext = new HashSet<>();

  private int turn;

  /**
   * Creates a reader for a peer without a replicator, which receives field values only on request.
   */
  BatchReader(Database database, PeerId self, PeerId peer, PushTarget target) {
    this(database, self, peer, target, null, FilterCompiler.UNSUPPORTED);
  }

  /**
   * Creates a reader.
   *
   * @param replicators stores the peer's replicator; {@code null} if the peer has none
   */
  BatchReader(
      Database database,
      PeerId self,
      PeerId peer,
      PushTarget target,
      @Nullable ReplicatorStore replicators,
      FilterCompiler filterCompiler) {
    this.database = database;
    this.readers = () -> new PushItems(self, peer, target, replicators != null);
    this.peer = peer;
    this.target = target;
    this.pacer = target.pacer();
    this.recipient = new PushRecipient(database, target.views(), peer, replicators);
    this.forgotten = new ForgottenDocuments(database, peer, target);
    this.replay = new LogReplay(peer);
    this.matcher = new DocumentMatcher(filterCompiler);
  }

  /** See {@link PushRecipient#identify}. Call it before reading anything. */
  CompletionStage<Void> identify(Executor workers) {
    return recipient.identify(target, workers);
  }

  /** Connects and awaits the peer's protocols, which determine how to push, then identifies it. */
  CompletionStage<Void> connect(Executor workers) {
    CompletableFuture<Void> protocols = target.awaitIdentified(peer).toCompletableFuture();
    return protocols.thenComposeAsync(
        known -> identify(workers), protocols.isDone() ? Runnable::run : workers);
  }

  /** See {@link ForgottenDocuments#prepare}. Call it before {@link #next}, with the same state. */
  CompletionStage<?> prepare(ReplicatorState state, Executor workers) {
    return forgotten.prepare(state, workers);
  }

  /**
   * Returns the next batch of the collections with the highest priority, or {@code null} if nothing
   * can be pushed now. Not thread-safe.
   *
   * @param state the state after the batches that are being pushed
   * @param stored the state before them
   * @param onLimited receives the delay of collections that wait for their rate limit
   */
  @Nullable PushBatch next(
      ReplicatorState state, ReplicatorState stored, Consumer<Duration> onLimited) {
    try (Transaction transaction = database.beginSynced()) {
      PushBatch batch = target.takesBatches(peer) ? replay.next(state, transaction) : null;
      if (batch != null) {
        return batch;
      }
      for (FlowGroup group : pacer.groups(peer, state.flows(), transaction.catalog(), turn++)) {
        if (group.isLimited() && isBeingPushed(group, state, stored)) {
          continue; // its bytes are known when the peer has fetched everything
        }
        if (!group.delay().isZero()) {
          onLimited.accept(group.delay());
          continue;
        }
        PushBatch next = next(group, state, transaction);
        if (next != null) {
          batch = batch == null ? next : batch.followedBy(next);
          if (next.isFull() || !next.items().isEmpty()) {
            break;
          }
        }
      }
      return batch;
    }
  }

  private static boolean isBeingPushed(
      FlowGroup group, ReplicatorState state, ReplicatorState stored) {
    return group.collectionIds().stream()
        .anyMatch(id ->
            state.position(id) != stored.position(id)
                || !Objects.equals(state.backfill().get(id), stored.backfill().get(id)));
  }

  private @Nullable PushBatch next(
      FlowGroup group, ReplicatorState state, Transaction transaction) {
    Optional<String> collectionId =
        state.backfill().keySet().stream()
            .filter(id -> group.collectionIds().contains(id) && !isPaused(id, state, transaction))
            .findFirst();
    if (collectionId.isEmpty()) {
      return fromLog(group, state, transaction, false);
    }
    boolean isLogNext = !logNext.add(collectionId.get()) && logNext.remove(collectionId.get());
    PushBatch unread = isLogNext ? fromLog(group, state, transaction, true) : null;
    return unread == null ? fromExisting(group, collectionId.get(), state, transaction) : unread;
  }

  /** Returns whether a collection waits until its filter fits its active version again. */
  private boolean isPaused(String collectionId, ReplicatorState state, Transaction transaction) {
    CollectionFilter filter = state.filters().get(collectionId);
    CollectionVersion collection = filter == null ? null : active(transaction, collectionId);
    return filter != null
        && collection != null
        && matcher.mismatch(transaction, collection, filter) != null;
  }

  /**
   * Returns the documents with a history so long that the peer should be asked for its heads first.
   */
  List<DocId> longHistories(Collection<String> names) {
    if (target.takesBlocks(peer)) {
      return List.of();
    }
    try (Transaction transaction = database.begin(true)) {
      CommitReader commits = transaction.commits();
      return names.stream()
          .map(DocId::new)
          .filter(docId ->
              commits.heads(docId).stream()
                  .filter(heads -> recipient.mayRead(transaction, heads.collectionId(), docId))
                  .anyMatch(heads -> isLong(heads, commits)))
          .toList();
    }
  }

  private static boolean isLong(CommitReader.DocumentHeads heads, CommitReader commits) {
    return heads.composite().stream()
        .flatMap(head -> commits.block(head).stream())
        .anyMatch(head -> PushLog.isLong(head.delta().priority()));
  }

  /**
   * Returns pending documents and chains in their current state. Those that were deleted or removed
   * from the replicator have no commits to push.
   *
   * @param peerHeads known heads of the documents on the peer
   */
  List<PushItem> pending(Collection<String> names, Map<DocId, List<Cid>> peerHeads) {
    try (Transaction transaction = database.beginSynced()) {
      var progress = new PushProgress(transaction, peer);
      PushItems reader = readers.get();
      List<PushItem> items = new ArrayList<>();
      for (String name : names) {
        CollectionVersion collection = active(transaction, name);
        var docId = new DocId(name);
        String collectionId =
            collection == null ? transaction.commits().collectionOf(docId).orElse("") : name;
        if (reader.isReplicator() && !progress.contains(collectionId, docId)) {
          items.add(new PushItem(name, List.of()));
        } else if (collection == null) {
          Set<Cid> known = Set.copyOf(peerHeads.getOrDefault(docId, List.of()));
          items.add(
              changedDocument(
                  reader,
                  docId,
                  transaction,
                  _ -> false,
                  (all, shared) -> shared.stream().filter(head -> !known.contains(head)).toList(),
                  below -> !known.contains(below)));
        } else {
          items.add(chain(reader, collection, transaction));
        }
      }
      return items;
    }
  }

  private PushBatch fromExisting(
      FlowGroup group, String collectionId, ReplicatorState state, Transaction transaction) {
    int max = Math.min(PushBatch.DOCUMENTS_MAX, group.changesMax());
    String after = state.backfill().getOrDefault(collectionId, "");
    CollectionVersion collection = active(transaction, collectionId);
    var selection = new DocumentSelection(transaction, peer, state, recipient, matcher);
    List<PushItem> items = new ArrayList<>();
    PushItems reader = readers.get();
    DocId last = null;
    int count = 0;
    if (collection != null) {
      try (DocumentCursor documents =
          transaction
              .documents(Principal.NODE)
              .scan(collection, after.isEmpty() ? null : new DocId(after), true)) {
        for (StoredDocument next = documents.next();
            next != null && count < max;
            next = count < max && !reader.isFull() ? documents.next() : null) {
          last = next.docId();
          count++;
          if (recipient.mayRead(transaction, collectionId, last)
              && selection.selects(collection, next, Occasion.EXISTING)
              && forgotten.admits(transaction, collection, last)) {
            items.add(existingDocument(reader, last, collection, transaction));
          }
        }
      }
    }
    boolean isDone = count < max && !reader.isFull();
    if (isDone
        && collection != null
        && collection.isBranchable()
        && !state.isFiltered(collectionId)) {
      items.add(chain(reader, collection, transaction));
    }
    pacer.selected(peer, group, count);
    String position = isDone || last == null ? null : last.text();
    return new PushBatch(
        items,
        current -> current.withPushed(collectionId, state, position),
        selection.entering(),
        selection.leaving(),
        !isDone);
  }

  /** Reads the log. {@code hasExisting} is true if existing documents remain to be pushed. */
  private @Nullable PushBatch fromLog(
      FlowGroup group, ReplicatorState state, Transaction transaction, boolean hasExisting) {
    var segment = new LogSegment(transaction, peer, state, group);
    if (segment.entries == 0) {
      return null;
    }
    var selection = new DocumentSelection(transaction, peer, state, recipient, matcher);
    PushItems reader = readers.get();
    List<PushItem> items = changedDocuments(reader, segment, selection, transaction);
    for (String collectionId : segment.chains) {
      transaction
          .catalog()
          .activeById(collectionId)
          .ifPresent(collection -> items.add(chain(reader, collection, transaction)));
    }
    pacer.selected(peer, group, segment.changes);
    long end = segment.lastSeq;
    return new PushBatch(
        items,
        current ->
            current.withPosition(group.collectionIds(), end).restartBackfill(selection.paused()),
        selection.entering(),
        selection.leaving(),
        segment.isFull || hasExisting);
  }

  /** Reads the documents of a segment that the filters select. */
  private List<PushItem> changedDocuments(
      PushItems reader, LogSegment segment, DocumentSelection selection, Transaction transaction) {
    List<PushItem> items = new ArrayList<>();
    boolean isBacklog = segment.isFull && target.takesBatches(peer);
    Map<String, Boolean> unchecked = new HashMap<>();
    Predicate<String> isUnchecked =
        collectionId ->
            unchecked.computeIfAbsent(collectionId, id -> recipient.mayReadAll(transaction, id));
    segment.documents.forEach((docId, changed) -> {
      int leaving = selection.leaving().size();
      if (selection.selects(
          docId, segment.received.remove(docId) ? Occasion.RECEIVED : Occasion.CHANGED)) {
        // A document that leaves its filter has no later push.
        boolean isStepwise = isBacklog && selection.leaving().size() == leaving;
        BinaryOperator<List<Cid>> choice =
            (all, shared) ->
                isStepwise && shared.equals(all)
                    ? selection.matchingOr(
                        docId, changed.headsAtEnd(all, segment.lastSeq, transaction.commits()), all)
                    : shared;
        transaction.commits().prefetch(changed.lastSeq());
        items.add(
            changedDocument(reader, docId, transaction, isUnchecked, choice, changed::contains));
      }
    });
    for (DocId docId : segment.received) {
      if (selection.selectsReturned(docId)) {
        items.add(
            changedDocument(
                reader, docId, transaction, isUnchecked, (all, shared) -> shared, _ -> false));
      }
    }
    return items;
  }

  /**
   * Reads a changed or pending document; it has no commits if the peer may not read it.
   *
   * @param isUnchecked tests whether the peer may read all documents of a collection
   * @param choice maps all heads and the shared heads to the heads to push
   */
  private PushItem changedDocument(
      PushItems reader,
      DocId docId,
      Transaction transaction,
      Predicate<String> isUnchecked,
      BinaryOperator<List<Cid>> choice,
      Predicate<Cid> isLacking) {
    CommitReader.DocumentHeads heads = transaction.commits().heads(docId).orElse(null);
    if (heads == null) {
      return new PushItem(docId.text(), List.of());
    }
    String id = heads.collectionId();
    List<Cid> shared = heads.composite();
    if (!isUnchecked.test(id)) {
      if (!recipient.mayRead(transaction, id, docId)) {
        return new PushItem(docId.text(), List.of());
      }
      shared = recipient.sharedHeads(transaction, id, docId, shared);
    }
    return reader.document(
        docId, id, choice.apply(heads.composite(), shared), transaction.commits(), isLacking);
  }

  /** Reads a document that the peer may read, and of which it has nothing. */
  private PushItem existingDocument(
      PushItems reader, DocId docId, CollectionVersion collection, Transaction transaction) {
    CommitReader commits = transaction.commits();
    Optional<CommitReader.Tip> tip = commits.tip(collection, docId);
    tip.ifPresent(found -> commits.prefetch(found.seq()));
    List<Cid> heads = tip.map(CommitReader.Tip::heads).orElse(List.of());
    return reader.document(
        docId,
        collection.collectionId(),
        recipient.sharedHeads(transaction, collection.collectionId(), docId, heads),
        commits,
        below -> true);
  }

  private PushItem chain(PushItems reader, CollectionVersion collection, Transaction transaction) {
    return recipient.mayRead(transaction, collection.collectionId(), null)
        ? reader.chain(collection, transaction)
        : new PushItem(collection.collectionId(), List.of());
  }

  private static @Nullable CollectionVersion active(Transaction transaction, String collectionId) {
    return transaction.catalog().activeById(collectionId).orElse(null);
  }
}
