package io.defradb.replication.job.replicator;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.CommitReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.DerivedEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.account.PendingDocuments;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.DocumentSources;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.PeerAccount;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.job.replicator.DocumentSelection.Occasion;
import io.defradb.replication.job.replicator.SentDocuments.SentDocument;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents with changes that a peer has not confirmed. It asks the {@link
 * DocumentSelection} that also decides on the pushes. It reads one snapshot of the store, and needs
 * no running replicator. Not thread-safe.
 */
public final class Backlog {
  private static final int COUNTED_MAX = 10_000;
  private static final int DATED_MAX = 256;
  private static final int SHORT = 64;
  private static final int SAMPLE = 2_000;

  private final Transaction transaction;
  private final @Nullable PeerId peer;
  private final ReplicatorState state;
  private final DocumentSelection.Receiver receiver;
  private final DocumentMatcher matcher;
  private final UnconfirmedDocuments unconfirmed;
  private final ExaminedLogs examined;
  private final ExaminedLogs.Key key;
  private @Nullable Map<DocId, String> counted;
  private @Nullable Size size;

  /**
   * The pending documents. Above {@value #COUNTED_MAX} their number is estimated, so that the cost
   * of reading it does not grow with the backlog.
   *
   * @param oldest when the oldest change was made, as far as it was examined; {@code null} = none
   * @param byCollection the documents that were counted, without the estimated ones
   */
  public record Size(
      long documents, @Nullable Instant oldest, List<PendingDocuments> byCollection) {
    /** Has no documents. */
    public static final Size EMPTY = new Size(0, null, List.of());
  }

  /** A peer that may read everything. {@code scopes} is given if it gets documents that left. */
  private record Receiver(@Nullable Scopes scopes) implements DocumentSelection.Receiver {
    @Override
    public boolean mayRead(Transaction transaction, String collectionId, @Nullable DocId docId) {
      return true;
    }

    @Override
    public boolean hasLeftFlow(
        Transaction transaction, String collectionId, String filter, DocId docId, long afterSeq) {
      CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
      return scopes != null
          && collection != null
          && scopes.matching(transaction, collection, filter).lastSharedSeq(docId) > afterSeq;
    }
  }

  private Backlog(
      Transaction transaction,
      @Nullable PeerId peer,
      ReplicatorState state,
      FilterCompiler compiler,
      @Nullable Scopes scopes,
      ExaminedLogs examined) {
    this.examined = examined;
    this.key =
        new ExaminedLogs.Key(peer, state, transaction.catalog().generation(), scopes != null);
    this.transaction = transaction;
    this.peer = peer;
    this.state = state;
    this.receiver = new Receiver(scopes);
    this.matcher = new DocumentMatcher(compiler);
    this.unconfirmed = new UnconfirmedDocuments(transaction, peer, state);
  }

  /** Returns the backlog of a replicator as it is stored. */
  public static Backlog stored(
      Transaction transaction, PeerId peer, FilterCompiler compiler, ExaminedLogs examined) {
    return new Backlog(transaction, peer, read(transaction, peer), compiler, null, examined);
  }

  /**
   * Returns the backlog that a replicator has once a sync or a fleet has set it. It includes
   * documents that have entered and left a filter since the last push.
   *
   * @param peer {@code null} if the peer was never connected
   * @param filters the filters as JSON, by the names of the collections that are to be pushed
   */
  public static Backlog planned(
      Transaction transaction,
      @Nullable PeerId peer,
      Map<String, String> filters,
      FilterCompiler compiler,
      Scopes scopes,
      ExaminedLogs examined) {
    Map<String, String> byId = new TreeMap<>();
    filters.forEach((name, filter) ->
        transaction
            .catalog()
            .activeByName(name)
            .ifPresent(collection -> byId.put(collection.collectionId(), filter)));
    ReplicatorState known = read(transaction, peer);
    List<String> added = new ArrayList<>(byId.keySet());
    added.removeAll(known.collectionIds());
    ReplicatorState state =
        known.withTargets(List.of(), byId.keySet(), List.of()).restartBackfill(added);
    return new Backlog(
        transaction,
        peer,
        ReplicatorChanges.withFilters(state, known, byId),
        compiler,
        scopes,
        examined);
  }

  private static ReplicatorState read(Transaction transaction, @Nullable PeerId peer) {
    ReplicatorState stored = peer == null ? null : ReplicatorStore.read(transaction.local(), peer);
    return stored == null
        ? ReplicatorState.empty(Instant.EPOCH, transaction.log().newestSeq())
        : stored;
  }

  /** Returns whether a collection is pushed, completely or by a filter. */
  public boolean covers(String collectionId) {
    return state.collectionIds().contains(collectionId);
  }

  public boolean isFiltered(String collectionId) {
    return state.isFiltered(collectionId);
  }

  /** Returns whether a document belongs to those that the peer is to have. */
  public boolean isPushed(CollectionVersion collection, DocId docId) {
    return covers(collection.collectionId()) && selects(docId, Occasion.CHANGED);
  }

  /** Returns whether the next pushes will take a document because of a log entry. */
  public boolean isQueued(CollectionVersion collection, DocId docId, long seq) {
    String id = collection.collectionId();
    return covers(id)
        && ((seq > state.position(id) && selects(docId, Occasion.CHANGED))
            || (LogSegment.isAhead(docId, state.backfill().get(id))
                && selects(docId, Occasion.EXISTING)));
  }

  /** Returns whether the peer is to get the commit of a log entry, and has not stored it. */
  public boolean lacks(CollectionVersion collection, DocId docId, long seq) {
    return unconfirmed.isMissing(docId) || isQueued(collection, docId, seq);
  }

  /**
   * Returns whether a commit after the one that has moved its document out of the filter is sent
   * all the same: with the document's last push, or with its deletion.
   */
  public boolean isSentOutsideFilter(
      CollectionVersion collection, StoredDocument document, long seq) {
    SentDocument sent =
        SentDocuments.find(
            transaction.local(), peer, collection.collectionId(), document.docId().text());
    return sent != null && (document.isDeleted() || seq <= sent.leftSeq());
  }

  /** Returns whether a document is pushed, or waits until its collection's filter fits. */
  private boolean selects(DocId docId, Occasion occasion) {
    DocumentSelection selection = selection();
    return selection.selects(docId, occasion) || !selection.paused().isEmpty();
  }

  private DocumentSelection selection() {
    return new DocumentSelection(transaction, peer, state, receiver, matcher);
  }

  /** Returns the log position up to which the peer has stored what it is to get of a collection. */
  public long confirmedSeq(String collectionId) {
    return unconfirmed.confirmedSeq(collectionId);
  }

  /** Returns the documents that the peer rejects, or stores without showing them. */
  public List<DerivedEntry> unaccepted() {
    return unconfirmed.unaccepted();
  }

  /** Returns whether no change up to a log position is pending. */
  public boolean isDone(long lastSeq) {
    return pending(lastSeq, 1).isEmpty();
  }

  /** Returns whether so few documents are pending that they are counted quickly. */
  public boolean isShort() {
    return pending(Long.MAX_VALUE, SHORT).size() < SHORT;
  }

  /** Returns the unaccepted documents, and at most {@code max} pending ones. */
  public Set<DocId> find(int max) {
    Set<DocId> found = new HashSet<>(pending(Long.MAX_VALUE, max).keySet());
    found.addAll(unconfirmed.unacceptedDocuments());
    return found;
  }

  /**
   * Returns pending documents in the order in which they are found, with their collections' IDs.
   */
  private Map<DocId, String> pending(long lastSeq, int max) {
    Map<DocId, String> found = new LinkedHashMap<>();
    Set<DocId> unaccepted = unconfirmed.unacceptedDocuments();
    BiConsumer<String, DocId> put =
        (id, docId) -> {
          if (found.size() < max && !unaccepted.contains(docId)) {
            found.putIfAbsent(docId, id);
          }
        };
    BiPredicate<String, DocId> add =
        (id, docId) -> {
          put.accept(id, docId);
          return found.size() < max;
        };
    state.backfill().forEach((id, last) -> addExisting(id, last, add));
    if (unconfirmed.failed().allMatch(it -> add.test(it.collection().collectionId(), it.docId()))) {
      addChanged(lastSeq, put, () -> found.size() >= max);
    }
    return found;
  }

  private void addExisting(String collectionId, String last, BiPredicate<String, DocId> add) {
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
    if (collection != null) {
      transaction
          .commits()
          .scanHeads(
              collection,
              last.isEmpty() ? ChainHeads.COLLECTION : new DocId(last),
              null,
              (docId, heads) ->
                  docId.text().equals(last)
                      || !selects(docId, Occasion.EXISTING)
                      || add.test(collectionId, docId));
    }
  }

  private void addChanged(long lastSeq, BiConsumer<String, DocId> add, BooleanSupplier isComplete) {
    var changes = new Changes(add);
    if (lastSeq >= transaction.log().newestSeq()) {
      examined.visit(key, transaction.log(), changes::note, isComplete);
      return;
    }
    try (LogReader.Entries entries = transaction.log().after(state.cursor())) {
      entries.stream()
          .takeWhile(it -> it.seq() <= lastSeq && !isComplete.getAsBoolean())
          .forEach(changes::note);
    }
  }

  /** Selects the documents of log entries, which it receives in order. */
  private final class Changes {
    private final BiConsumer<String, DocId> add;
    private final Origin fromPeer = new Origin.Remote(String.valueOf(peer));
    private final Set<DocId> selected = new HashSet<>();

    /** The peer has these documents, even if they have ceased to match. */
    private final Set<DocId> received = new HashSet<>();

    Changes(BiConsumer<String, DocId> add) {
      this.add = add;
    }

    /** Returns whether the entry has an effect that no earlier entry has had. */
    boolean note(LogEntry entry) {
      DocId docId = entry.docId();
      String id = LoggedCollection.id(transaction, entry);
      if (docId == null
          || !state.covers(id, docId)
          || entry.seq() <= state.position(id)
          || entry.kind() == LogEntry.Kind.ERASURE) {
        return false;
      }
      boolean isOfPeer = entry.origin().equals(fromPeer);
      boolean isReceipt =
          isOfPeer
              && state.filters().containsKey(id)
              && received.size() < ReplicatorTask.PENDING_MAX
              && received.add(docId);
      boolean isSelected =
          !selected.contains(docId)
              && (isOfPeer
                  ? state.isFiltered(id) && selection().selectsReturned(docId)
                  : selects(
                      docId, received.contains(docId) ? Occasion.RECEIVED : Occasion.CHANGED));
      if (isSelected) {
        selected.add(docId);
        add.accept(id, docId);
      }
      return isSelected || isReceipt;
    }
  }

  private Map<DocId, String> counted() {
    if (counted == null) {
      counted = pending(Long.MAX_VALUE, COUNTED_MAX);
    }
    return counted;
  }

  /** Counts the pending documents. */
  public Size size() {
    if (size == null) {
      Set<DocId> found = counted().keySet();
      long documents = found.size() < COUNTED_MAX ? found.size() : estimate();
      size = found.isEmpty() ? Size.EMPTY : new Size(documents, oldest(found), byCollection());
    }
    return size;
  }

  private List<PendingDocuments> byCollection() {
    Map<String, PendingDocuments> parts = new TreeMap<>();
    for (Map.Entry<DocId, String> found : counted().entrySet()) {
      String id = found.getValue();
      long count = parts.containsKey(id) ? parts.get(id).count() + 1 : 1;
      transaction
          .catalog()
          .activeById(id)
          .ifPresent(it -> parts.put(id, new PendingDocuments(it.name(), count, found.getKey())));
    }
    return List.copyOf(parts.values());
  }

  private long estimate() {
    long count = estimateChanged() + unconfirmed.failed().count();
    for (Map.Entry<String, String> rest : state.backfill().entrySet()) {
      count +=
          DocumentSample.after(transaction, rest.getKey(), rest.getValue(), SAMPLE)
              .filter(docId -> selects(docId, Occasion.EXISTING))
              .estimate();
    }
    return Math.max(COUNTED_MAX, count);
  }

  /**
   * Extrapolates from the next log entries, because a document can have many commits, and can also
   * be among the existing documents that are still to be pushed.
   */
  private long estimateChanged() {
    Set<DocId> selected = new HashSet<>();
    var changes =
        new Changes((id, docId) -> {
          if (!LogSegment.isAhead(docId, state.backfill().get(id))) {
            selected.add(docId);
          }
        });
    long last = state.cursor();
    try (LogReader.Entries entries = transaction.log().after(last)) {
      for (LogEntry entry : entries.stream().limit(SAMPLE).toList()) {
        changes.note(entry);
        last = entry.seq();
      }
    }
    long all = transaction.log().newestSeq() - state.cursor();
    return all * selected.size() / Math.max(1, last - state.cursor());
  }

  /** Returns the {@link #size} as entries. An estimated rest has no collection. */
  public List<DerivedEntry> asWithheld(Notice reason) {
    List<DerivedEntry> entries = new ArrayList<>();
    for (PendingDocuments part : size().byCollection()) {
      CollectionVersion collection = transaction.catalog().requireByName(part.collection());
      List<DocId> docIds =
          counted().entrySet().stream()
              .filter(found -> found.getValue().equals(collection.collectionId()))
              .map(Map.Entry::getKey)
              .toList();
      long lastSeq =
          docIds.stream()
              .flatMap(docId -> transaction.commits().tip(collection, docId).stream())
              .mapToLong(CommitReader.Tip::seq)
              .max()
              .orElse(0);
      entries.add(new DerivedEntry(reason, part.collection(), part.count(), docIds, lastSeq));
    }
    long rest = size().documents() - counted().size();
    if (rest > 0) {
      entries.add(new DerivedEntry(reason, "", rest, List.of(), 0));
    }
    return entries;
  }

  private @Nullable Instant oldest(Set<DocId> found) {
    CommitReader commits = transaction.commits();
    List<Instant> times = new ArrayList<>();
    counted().entrySet().stream()
        .limit(DATED_MAX)
        .flatMap(it ->
            transaction
                .catalog()
                .activeById(it.getValue())
                .flatMap(collection -> commits.tip(collection, it.getKey()))
                .stream())
        .min(
            Comparator.comparingLong(
                CommitReader.Tip::seq)) // each look-up of a commit decrypts a frame
        .stream()
        .flatMap(tip -> tip.heads().stream())
        .flatMap(head -> commits.entry(head).stream())
        .forEach(entry -> times.add(entry.time()));
    long from =
        unconfirmed
            .failed()
            .limit(DATED_MAX)
            .mapToLong(it -> unconfirmed.pendingAfter(it.docId()))
            .reduce(state.cursor(), Math::min);
    try (LogReader.Entries entries = transaction.log().after(from)) {
      entries.stream()
          .takeWhile(entry -> entry.seq() <= from + COUNTED_MAX)
          .filter(entry -> found.contains(entry.docId()))
          .filter(it -> it.seq() > unconfirmed.pendingAfter(Objects.requireNonNull(it.docId())))
          .findFirst()
          .ifPresent(entry -> times.add(entry.time()));
    }
    return times.stream().min(Instant::compareTo).orElse(null);
  }

  /** Returns the documents that a filter does not select, or that the peer may not read. */
  public List<PeerAccount.LeftOut> leftOut() {
    List<PeerAccount.LeftOut> all = new ArrayList<>();
    for (String id : state.collectionIds()) {
      CollectionVersion collection = transaction.catalog().activeById(id).orElse(null);
      if (collection != null && (state.isFiltered(id) || isGuarded(collection))) {
        DocumentSample sample =
            DocumentSample.after(transaction, id, "", SAMPLE)
                .filter(docId -> !selects(docId, Occasion.CHANGED) || isHidden(collection, docId));
        List<String> docIds =
            sample.docIds().stream().limit(AccountEntry.SAMPLES_MAX).map(DocId::text).toList();
        all.add(
            new PeerAccount.LeftOut(
                collection.name(), state.filter(id), sample.estimate(), docIds));
      }
    }
    return all;
  }

  /** Returns whether the peer gets only the documents that a local policy lets it read. */
  private boolean isGuarded(CollectionVersion collection) {
    return collection.policy() != null
        && !state.isTrusted()
        && state.reader() != null
        && !transaction.access().isExternal();
  }

  private boolean isHidden(CollectionVersion collection, DocId docId) {
    String did = Objects.requireNonNullElse(state.reader(), "");
    Principal reader = did.isEmpty() ? Principal.ANONYMOUS : new Principal(did);
    return peer != null
        && isGuarded(collection)
        && !DocumentSources.contains(transaction.local(), peer, collection.collectionId(), docId)
        && !transaction.access().isAllowed(reader, Permission.READ, collection, docId);
  }
}
