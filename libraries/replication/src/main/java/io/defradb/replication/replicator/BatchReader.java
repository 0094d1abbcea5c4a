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
import io.defradb.replication.pushlog.BundledBlocks;
import io.defradb.replication.pushlog.PushLog;
import io.defradb.replication.replicator.DocumentSelection.Occasion;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private boolean isLogNext;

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
    this.isReplicator = replicators != null;
    this.recipient = new PushAuthorizer(database, peer, replicators);
    this.matcher = new DocumentMatcher(filterCompiler);
  }

  /** See {@link PushAuthorizer#identify}. Call it before reading anything. */
  void identify(ReplicatorTask.Setting setting, Consumer<RuntimeException> failed, Runnable next) {
    recipient.identify(setting, failed, next);
  }

  /** Returns the next batch, or {@code null} if the whole log was processed. Not thread-safe. */
  @Nullable PushBatch next(ReplicatorState state) {
    try (Transaction transaction = database.begin(true)) {
      Optional<String> collectionId =
          state.backfill().keySet().stream()
              .filter(id -> !isPaused(id, state, transaction))
              .findFirst();
      if (collectionId.isEmpty()) {
        return fromLog(state, transaction);
      }
      PushBatch unread = isLogNext ? fromLog(state, transaction) : null;
      isLogNext = !isLogNext;
      return unread == null ? older(collectionId.get(), state, transaction) : unread;
    }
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
          items.add(document(docId, transaction, known, below -> !known.contains(below)));
        } else {
          items.add(chain(collection, transaction));
        }
      }
      return items;
    }
  }

  private PushBatch older(String collectionId, ReplicatorState state, Transaction transaction) {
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
            next != null && count < DOCUMENTS_MAX;
            next = count < DOCUMENTS_MAX ? documents.next() : null) {
          last = next.docId();
          count++;
          if (recipient.mayRead(transaction, collectionId, last)
              && selection.selects(collection, next, Occasion.EXISTING)) {
            items.add(document(last, collection, transaction.commits()));
          }
        }
      }
    }
    boolean isDone = count < DOCUMENTS_MAX;
    if (isDone
        && collection != null
        && collection.isBranchable()
        && !state.isFiltered(collectionId)) {
      items.add(chain(collection, transaction));
    }
    String position = isDone || last == null ? null : last.text();
    return new PushBatch(
        items,
        current -> current.withPushed(collectionId, state, position),
        selection.entering(),
        selection.leaving());
  }

  private @Nullable PushBatch fromLog(ReplicatorState state, Transaction transaction) {
    Map<DocId, Set<Cid>> documents = new LinkedHashMap<>();
    Set<DocId> received = new HashSet<>();
    Set<String> chains = new LinkedHashSet<>();
    long last = state.cursor();
    int count = 0;
    try (LogReader.Entries entries = transaction.log().after(state.cursor())) {
      for (LogEntry entry = entries.next();
          entry != null && count < ENTRIES_MAX && documents.size() < DOCUMENTS_MAX;
          entry = entries.next()) {
        last = entry.seq();
        count++;
        if (!isFromPeer(entry)) {
          note(entry, state, transaction, documents, chains);
        } else if (entry.docId() != null && !state.filters().isEmpty()) {
          received.add(entry.docId());
        }
      }
    }
    if (count == 0) {
      return null;
    }
    var selection = new DocumentSelection(transaction, peer, state, recipient, matcher);
    List<PushItem> items = new ArrayList<>();
    documents.forEach(
        (docId, cids) -> {
          boolean isReceived = received.remove(docId);
          if (selection.selects(docId, isReceived ? Occasion.RECEIVED : Occasion.CHANGED)) {
            items.add(document(docId, transaction, Set.of(), cids::contains));
          }
        });
    received.forEach(docId -> selection.selects(docId, Occasion.RECEIVED)); // nothing to push
    for (String collectionId : chains) {
      CollectionVersion collection = active(transaction, collectionId);
      if (collection != null) {
        items.add(chain(collection, transaction));
      }
    }
    long cursor = last;
    return new PushBatch(
        items,
        current -> current.withCursor(Math.max(cursor, current.cursor())).again(selection.paused()),
        selection.entering(),
        selection.leaving());
  }

  private boolean isFromPeer(LogEntry entry) {
    return entry.origin() instanceof Origin.Remote remote
        && remote.peerId().equals(peer.toString());
  }

  private void note(
      LogEntry entry,
      ReplicatorState state,
      Transaction transaction,
      Map<DocId, Set<Cid>> documents,
      Set<String> chains) {
    DocId docId = entry.docId();
    if (docId != null && state.docIds().contains(docId.text())) {
      note(docId, entry, documents);
      return;
    }
    String collectionId = LoggedCollection.id(transaction, entry);
    if (!state.collectionIds().contains(collectionId)
        || isAhead(docId, state.backfill().get(collectionId))) {
      return;
    }
    if (entry.kind() == LogEntry.Kind.COLLECTION) {
      if (!state.isFiltered(collectionId)) { // it names all documents
        chains.add(collectionId);
      }
    } else if (docId != null) {
      note(docId, entry, documents);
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

  private static void note(DocId docId, LogEntry entry, Map<DocId, Set<Cid>> documents) {
    Set<Cid> cids = documents.computeIfAbsent(docId, id -> new HashSet<>());
    Cid cid = entry.cid();
    if (cid != null) {
      cids.add(cid);
    }
  }

  private PushItem document(
      DocId docId, Transaction transaction, Set<Cid> peerHeads, Predicate<Cid> isLacking) {
    return transaction
        .commits()
        .heads(docId)
        .filter(heads -> recipient.mayRead(transaction, heads.collectionId(), docId))
        .map(
            heads ->
                document(
                    docId,
                    heads.collectionId(),
                    heads.composite().stream().filter(head -> !peerHeads.contains(head)).toList(),
                    transaction.commits(),
                    isLacking))
        .orElseGet(() -> new PushItem(docId.text(), List.of()));
  }

  private PushItem document(DocId docId, CollectionVersion collection, CommitReader commits) {
    return document(
        docId,
        collection.collectionId(),
        commits.tip(collection, docId).map(CommitReader.Tip::heads).orElse(List.of()),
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
