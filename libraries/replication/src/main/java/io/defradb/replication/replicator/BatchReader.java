package io.defradb.replication.replicator;

import io.defradb.acp.Principal;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.pacing.FlowGroup;
import io.defradb.replication.pacing.FlowPacer;
import io.defradb.replication.pushlog.BundledBlocks;
import io.defradb.replication.pushlog.PushLog;
import io.defradb.replication.replicator.DocumentSelection.Occasion;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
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
import org.jspecify.annotations.Nullable;

/**
 * Reads the next batch of documents and commits that this node pushes to a replication peer. It
 * alternates between existing documents and the log, so that new commits need not wait for a large
 * number of existing documents.
 */
final class BatchReader {
  private static final int DOCUMENTS_MAX = 256;
  private static final int ENTRIES_MAX = 1024;

  private final Database database;
  private final PeerId self;
  private final PeerId peer;
  private final PushTarget target;
  private final boolean isReplicator;
  private final PushAuthorizer recipient;
  private final DocumentMatcher matcher;
  private final FlowPacer pacer;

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
    this.self = self;
    this.peer = peer;
    this.target = target;
    this.pacer = target.pacer();
    this.isReplicator = replicators != null;
    this.recipient = new PushAuthorizer(database, target.scopes(), peer, replicators);
    this.matcher = new DocumentMatcher(filterCompiler);
  }

  /** See {@link PushAuthorizer#identify}. Call it before reading anything. */
  CompletionStage<Void> identify(Executor workers) {
    return recipient.identify(target, workers);
  }

  /** Connects and awaits the peer's protocols, which determine how to push, then identifies it. */
  CompletionStage<Void> connect(Executor workers) {
    CompletableFuture<Void> protocols = target.awaitIdentified(peer).toCompletableFuture();
    return protocols.thenComposeAsync(
        known -> identify(workers), protocols.isDone() ? Runnable::run : workers);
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
    try (Transaction transaction = database.begin(true)) {
      PushBatch batch = null;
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
        .anyMatch(
            id ->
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
    return unread == null ? older(group, collectionId.get(), state, transaction) : unread;
  }

  /** Returns whether a collection waits until its filter fits its active version again. */
  private boolean isPaused(String collectionId, ReplicatorState state, Transaction transaction) {
    CollectionFilter filter = state.filters().get(collectionId);
    CollectionVersion collection = filter == null ? null : active(transaction, collectionId);
    return filter != null
        && collection != null
        && matcher.misfit(transaction, collection, filter) != null;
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
          .filter(
              docId ->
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
    try (Transaction transaction = database.begin(true)) {
      ReplicatorState state = ReplicatorStore.read(transaction.local(), peer);
      List<PushItem> items = new ArrayList<>();
      for (String name : names) {
        CollectionVersion collection = active(transaction, name);
        var docId = new DocId(name);
        String collectionId =
            collection == null ? transaction.commits().collectionOf(docId).orElse("") : name;
        if (isReplicator
            && !ReplicatorTargets.isPushed(transaction, peer, state, collectionId, docId)) {
          items.add(new PushItem(name, List.of()));
        } else if (collection == null) {
          Set<Cid> known = Set.copyOf(peerHeads.getOrDefault(docId, List.of()));
          items.add(
              document(
                  docId,
                  transaction,
                  any -> false,
                  (all, shared) -> shared.stream().filter(head -> !known.contains(head)).toList(),
                  below -> !known.contains(below)));
        } else {
          items.add(chain(collection, transaction));
        }
      }
      return items;
    }
  }

  private PushBatch older(
      FlowGroup group, String collectionId, ReplicatorState state, Transaction transaction) {
    int max = Math.min(DOCUMENTS_MAX, group.changesMax());
    String after = state.backfill().getOrDefault(collectionId, "");
    CollectionVersion collection = active(transaction, collectionId);
    var selection = new DocumentSelection(transaction, peer, state, recipient, matcher);
    List<PushItem> items = new ArrayList<>();
    DocId last = null;
    int count = 0;
    if (collection != null) {
      try (DocumentCursor documents =
          transaction
              .documents(Principal.NODE)
              .scan(collection, after.isEmpty() ? null : new DocId(after), true)) {
        for (StoredDocument next = documents.next();
            next != null && count < max;
            next = count < max ? documents.next() : null) {
          last = next.docId();
          count++;
          if (recipient.mayRead(transaction, collectionId, last)
              && selection.selects(collection, next, Occasion.EXISTING)) {
            items.add(document(last, collection, transaction));
          }
        }
      }
    }
    boolean isDone = count < max;
    if (isDone
        && collection != null
        && collection.isBranchable()
        && !state.isFiltered(collectionId)) {
      items.add(chain(collection, transaction));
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
    Map<DocId, LogChanges> documents = new LinkedHashMap<>();
    Set<DocId> received = new HashSet<>();
    Set<String> chains = new LinkedHashSet<>();
    Set<String> flows = group.collectionIds();
    long last = flows.stream().mapToLong(state::position).min().orElseThrow();
    int count = 0;
    int changes = 0;
    LogEntry entry;
    DocId created = null;
    try (LogReader.Entries entries = transaction.log().after(last)) {
      for (entry = entries.next(); entry != null; entry = entries.next()) {
        DocId docId = entry.docId();
        boolean isFull =
            count >= ENTRIES_MAX
                || documents.size() >= DOCUMENTS_MAX
                || changes >= group.changesMax();
        // The two commits of a keyed create stay together, so that the peer shows one change.
        if (isFull && !(docId != null && docId.equals(created))) {
          break;
        }
        created = entry.heads().isEmpty() ? docId : null;
        last = entry.seq();
        count++;
        String flow =
            docId != null && state.docIds().contains(docId.text())
                ? ReplicatorState.SINGLE_DOCUMENTS
                : LoggedCollection.id(transaction, entry);
        if (!flows.contains(flow) || last <= state.position(flow)) {
          continue;
        }
        if (!isFromPeer(entry)) {
          note(entry, flow, state, documents, chains);
          changes++;
        } else if (docId != null && !state.filters().isEmpty()) {
          received.add(docId);
        }
      }
    }
    if (count == 0) {
      return null;
    }
    long end = last;
    var selection = new DocumentSelection(transaction, peer, state, recipient, matcher);
    List<PushItem> items = new ArrayList<>();
    boolean takesBatches = entry != null && target.takesBatches(peer);
    Map<String, Boolean> unchecked = new HashMap<>();
    Predicate<String> isUnchecked =
        collectionId ->
            unchecked.computeIfAbsent(collectionId, id -> recipient.mayReadAll(transaction, id));
    documents.forEach(
        (docId, changed) -> {
          boolean isReceived = received.remove(docId);
          int leaving = selection.leaving().size();
          if (selection.selects(docId, isReceived ? Occasion.RECEIVED : Occasion.CHANGED)) {
            // A document that leaves its filter has no later push.
            boolean isStepwise = takesBatches && selection.leaving().size() == leaving;
            transaction.commits().prefetch(changed.lastSeq());
            items.add(
                document(
                    docId,
                    transaction,
                    isUnchecked,
                    (all, shared) ->
                        isStepwise && shared.equals(all)
                            ? selection.matchingOr(
                                docId, changed.headsAtEnd(all, end, transaction.commits()), all)
                            : shared,
                    changed::contains));
          }
        });
    received.forEach(docId -> selection.selects(docId, Occasion.RECEIVED)); // nothing to push
    for (String collectionId : chains) {
      CollectionVersion collection = active(transaction, collectionId);
      if (collection != null) {
        items.add(chain(collection, transaction));
      }
    }
    pacer.selected(peer, group, changes);
    return new PushBatch(
        items,
        current -> current.withPosition(flows, end).again(selection.paused()),
        selection.entering(),
        selection.leaving(),
        entry != null || hasExisting);
  }

  private boolean isFromPeer(LogEntry entry) {
    return entry.origin() instanceof Origin.Remote remote
        && remote.peerId().equals(peer.toString());
  }

  private static void note(
      LogEntry entry,
      String flow,
      ReplicatorState state,
      Map<DocId, LogChanges> documents,
      Set<String> chains) {
    DocId docId = entry.docId();
    if (flow.equals(ReplicatorState.SINGLE_DOCUMENTS)
        ? docId == null || !state.docIds().contains(docId.text()) // a dropped collection
        : isAhead(docId, state.backfill().get(flow))) {
      return;
    }
    if (entry.kind() == LogEntry.Kind.COLLECTION) {
      if (!state.isFiltered(flow)) { // it names all documents
        chains.add(flow);
      }
    } else if (docId != null) {
      documents.computeIfAbsent(docId, id -> new LogChanges()).add(entry);
    }
  }

  /**
   * Returns whether the push of existing documents will still reach a document, and then send its
   * current state.
   *
   * @param docId {@code null} for the collection's own chain, which comes last
   * @param last the last existing document that was pushed, {@code null} = all were
   */
  private static boolean isAhead(@Nullable DocId docId, @Nullable String last) {
    return last != null && (docId == null || docId.text().compareTo(last) > 0);
  }

  /**
   * Reads a document.
   *
   * @param isUnchecked tests whether the peer may read all documents of a collection
   * @param choice maps all heads and the shared heads to the heads to push
   */
  private PushItem document(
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
    return document(
        docId, id, choice.apply(heads.composite(), shared), transaction.commits(), isLacking);
  }

  private PushItem document(DocId docId, CollectionVersion collection, Transaction transaction) {
    CommitReader commits = transaction.commits();
    Optional<CommitReader.Tip> tip = commits.tip(collection, docId);
    tip.ifPresent(found -> commits.prefetch(found.seq()));
    List<Cid> heads = tip.map(CommitReader.Tip::heads).orElse(List.of());
    return document(
        docId,
        collection.collectionId(),
        recipient.sharedHeads(transaction, collection.collectionId(), docId, heads),
        commits,
        below -> true);
  }

  private PushItem document(
      DocId docId,
      String collectionId,
      List<Cid> heads,
      CommitReader commits,
      Predicate<Cid> isLacking) {
    List<PushLog> logs = new ArrayList<>();
    heads.forEach(head -> add(logs, docId, head, collectionId, commits, isLacking));
    if (target.takesBlocks(peer)) {
      return new PushItem(docId.text(), logs);
    }
    List<PushItem.Stage> stages = new ArrayList<>();
    long height = 0;
    for (Cid head : heads) {
      var history = HistoryStages.below(commits, head, isLacking);
      for (HistoryStages.Segment segment : history.segments()) {
        Bytes raw = commits.raw(segment.newest());
        if (raw != null) {
          var log = new PushLog(docId, segment.newest(), collectionId, self, raw);
          stages.add(new PushItem.Stage(log, lastOf(commits, segment)));
        }
      }
      height = Math.max(height, history.height());
    }
    return new PushItem(docId.text(), stages, logs, height);
  }

  /**
   * Returns the parts of the oldest and of the newest commit of a segment, because the order in
   * which a peer requests chains is undefined. The newest commit itself is pushed and thus never
   * requested.
   */
  private static Set<Cid> lastOf(CommitReader commits, HistoryStages.Segment segment) {
    Set<Cid> all = new HashSet<>(Set.of(segment.oldest()));
    addParts(all, segment.oldest(), commits);
    addParts(all, segment.newest(), commits);
    all.remove(segment.newest());
    return all;
  }

  /** Adds a commit's signature, its fields and their signatures. */
  private static void addParts(Set<Cid> all, Cid commit, CommitReader commits) {
    commits
        .block(commit)
        .ifPresent(
            block -> {
              addTo(all, block.signature());
              for (DagLink link : block.links()) {
                all.add(link.cid());
                addTo(all, commits.block(link.cid()).map(Block::signature).orElse(null));
              }
            });
  }

  private static void addTo(Set<Cid> cids, @Nullable Cid cid) {
    if (cid != null) {
      cids.add(cid);
    }
  }

  private PushItem chain(CollectionVersion collection, Transaction transaction) {
    List<PushLog> logs = new ArrayList<>();
    CommitReader commits = transaction.commits();
    if (recipient.mayRead(transaction, collection.collectionId(), null)) {
      commits
          .collectionHeads(collection)
          .forEach(cid -> add(logs, null, cid, collection.collectionId(), commits, below -> false));
    }
    return new PushItem(collection.collectionId(), logs);
  }

  private void add(
      List<PushLog> logs,
      @Nullable DocId docId,
      Cid cid,
      String collectionId,
      CommitReader commits,
      Predicate<Cid> isLacking) {
    Bytes raw = commits.raw(cid);
    if (raw != null) {
      List<Bytes> below =
          isReplicator && target.takesBlocks(peer)
              ? BundledBlocks.ofCall(commits, cid, isLacking)
              : List.of();
      logs.add(new PushLog(docId, cid, collectionId, self, raw, below));
    }
  }

  private static @Nullable CollectionVersion active(Transaction transaction, String collectionId) {
    return transaction.catalog().activeById(collectionId).orElse(null);
  }
}
