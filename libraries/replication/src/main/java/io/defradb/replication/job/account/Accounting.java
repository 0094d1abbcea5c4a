package io.defradb.replication.job.account;

import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.DeliveryProgress;
import io.defradb.db.Transaction;
import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.DeliveryMarks;
import io.defradb.db.account.DerivedEntry;
import io.defradb.db.account.NewestCommit;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.local.LocalState;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.ChangeAge;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.PeerAccount;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.job.replicator.Backlog;
import io.defradb.replication.job.replicator.ExaminedLogs;
import io.defradb.replication.job.replicator.FilterCompiler;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Computes the node's account, which every status reads. It joins the backlogs of the replicators,
 * the commits that filters withhold, the received commits that cannot be applied, and the stored
 * entries. Thread-safe; its methods use the store.
 */
public final class Accounting implements DeliveryProgress {
  private static final Logger LOG = Loggers.get("net");

  private final Database database;
  private final FilterCompiler compiler;
  private final Scopes scopes;
  private final ExaminedLogs examined = new ExaminedLogs();
  private final InstantSource clock;

  /** Guarded by this. */
  private final WithheldWrites withheld =
      new WithheldWrites(peer -> this.onWithheldChanged.accept(peer));

  private volatile Function<Transaction, Optional<Destinations>> source = _ -> Optional.empty();
  private volatile BooleanSupplier isRevoked = () -> false;
  private volatile Consumer<PeerId> onWithheldChanged = peer -> {};

  public Accounting(Database database, FilterCompiler compiler, InstantSource clock) {
    this.database = database;
    this.compiler = compiler;
    this.scopes = new Scopes(compiler::compile);
    this.clock = clock;
  }

  /**
   * Lets a sync or a fleet name the destinations. While it names none, they are the replicators.
   */
  public void follow(Function<Transaction, Optional<Destinations>> destinations) {
    source = destinations;
  }

  /** Lets a fleet say whether this node is revoked. Its backlog is then withheld, not pending. */
  public void followRevocation(BooleanSupplier condition) {
    isRevoked = condition;
  }

  /**
   * Sets the listener for peers that change a withheld document, because the withheld write may
   * hide such a change. It must not block.
   */
  public void onWithheldChanged(Consumer<PeerId> listener) {
    onWithheldChanged = listener;
  }

  private Outbound outbound(Transaction transaction) {
    return source
        .apply(transaction)
        .map(destinations -> Outbound.of(transaction, destinations, compiler, scopes, examined))
        .orElseGet(() ->
            Outbound.ofReplicators(
                transaction, PushProgress.peers(transaction), compiler, scopes, examined));
  }

  /** Returns the node's whole account. */
  public synchronized Account read() {
    return database.read(transaction -> {
      Outbound outbound = outbound(transaction);
      boolean isWithheld = isRevoked.getAsBoolean();
      List<DerivedEntry> derived = derive(outbound, outbound, isWithheld);
      return account(
          isWithheld ? Backlog.Size.EMPTY : outbound.pending(),
          entries(transaction, derived),
          countAcknowledged(transaction, derived));
    });
  }

  /** Returns the newest own commit of each withheld entry, and of each collection's backlog. */
  public synchronized List<NewestCommit> newestUndelivered() {
    List<NewestCommit> found = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      Outbound outbound = outbound(transaction);
      for (DerivedEntry entry : derive(outbound, outbound, true)) {
        if (entry.reason() != Notice.RECEIVED_NOT_APPLIED) {
          newestCommit(outbound, entry).ifPresent(found::add);
        }
      }
    }
    return found;
  }

  /** Falls back on the heads of the named documents if the last change is not an own commit. */
  private static Optional<NewestCommit> newestCommit(Outbound outbound, DerivedEntry entry) {
    Transaction transaction = outbound.transaction;
    boolean listsHeads =
        entry.reason() == Notice.REVOKED
            && outbound.destinations.kind() == Destinations.Kind.HUB
            && entry.count() == entry.docIds().size();
    List<Cid> heads =
        listsHeads
            ? ownHeads(transaction, entry).map(it -> Objects.requireNonNull(it.cid())).toList()
            : List.of();
    String reason =
        entry.reason() == Notice.REVOKED ? NewestCommit.PENDING : entry.reason().label();
    return transaction
        .log()
        .entry(entry.lastSeq())
        .filter(OwnCommits::isOwn)
        .or(() -> ownHeads(transaction, entry).max(Comparator.comparingLong(LogEntry::seq)))
        .map(it ->
            new NewestCommit(
                reason,
                entry.collection(),
                Objects.requireNonNull(it.docId()),
                Objects.requireNonNull(it.cid()),
                heads.size() <= NewestCommit.HEADS_MAX ? heads : List.of()));
  }

  private static Stream<LogEntry> ownHeads(Transaction transaction, DerivedEntry entry) {
    CommitReader commits = transaction.commits();
    return entry.docIds().stream()
        .flatMap(docId -> commits.compositeHeads(docId).orElse(List.of()).stream())
        .flatMap(head -> commits.entry(head).stream())
        .filter(OwnCommits::isOwn);
  }

  /** Returns the part of the account that concerns each replicator, by the ID of its peer. */
  public synchronized Map<String, PeerAccount> readByPeer() {
    Map<String, PeerAccount> accounts = new TreeMap<>();
    try (Transaction transaction = database.begin(true)) {
      Outbound all = outbound(transaction);
      boolean isWithheld = isRevoked.getAsBoolean();
      for (PeerId peer : PushProgress.peers(transaction)) {
        Outbound one =
            Outbound.ofReplicators(transaction, List.of(peer), compiler, scopes, examined);
        Backlog backlog = one.backlogs.getFirst();
        boolean isPlanned =
            all.destinations.kind() != Destinations.Kind.REPLICATOR
                && all.destinations.peers().contains(Optional.of(peer));
        List<DerivedEntry> derived = derive(all, one, isWithheld);
        List<AccountEntry> entries =
            entries(transaction, derived).stream()
                .filter(entry -> isPlanned || concerns(entry, backlog, transaction))
                .toList();
        int index = all.destinations.peers().indexOf(Optional.of(peer));
        Backlog counted = isPlanned ? all.backlogs.get(index) : backlog;
        accounts.put(
            peer.toString(),
            new PeerAccount(
                account(
                    isWithheld ? Backlog.Size.EMPTY : counted.size(),
                    entries,
                    countAcknowledged(transaction, derived)),
                isPlanned ? List.of() : backlog.leftOut()));
      }
    }
    return accounts;
  }

  /** Returns whether an entry is about outgoing changes of a replicated or dropped collection. */
  private static boolean concerns(AccountEntry entry, Backlog backlog, Transaction transaction) {
    return !entry.reason().equals(Notice.RECEIVED_NOT_APPLIED.label())
        && transaction
            .catalog()
            .activeByName(entry.collection())
            .map(collection -> backlog.covers(collection.collectionId()))
            .orElse(true);
  }

  private Account account(Backlog.Size pending, List<AccountEntry> entries, long acknowledged) {
    return new Account(
        pending.documents(), age(pending), pending.byCollection(), entries, acknowledged);
  }

  private Duration age(Backlog.Size pending) {
    Instant oldest = pending.oldest();
    return oldest == null ? Duration.ZERO : ChangeAge.of(oldest, clock.instant());
  }

  /**
   * Computes the node's entries, with what the peers of {@code receivers} do not accept.
   *
   * @param isWithheld whether the backlog is withheld, because this node is revoked
   */
  private List<DerivedEntry> derive(Outbound outbound, Outbound receivers, boolean isWithheld) {
    Transaction transaction = outbound.transaction;
    List<DerivedEntry> derived = new ArrayList<>(withheld.update(transaction, outbound.rules()));
    if (isWithheld) {
      outbound.counting().ifPresent(it -> derived.addAll(it.asWithheld(Notice.REVOKED)));
    }
    derived.addAll(
        ReceivedWrites.unapplied(
            transaction, outbound.destinations.kind() == Destinations.Kind.HUB));
    derived.addAll(
        receivers.backlogs.stream()
            .flatMap(backlog -> backlog.unaccepted().stream())
            .collect(
                Collectors.toMap(
                    entry -> List.of(entry.reason(), entry.collection()),
                    entry -> entry,
                    (one, other) -> one.count() >= other.count() ? one : other))
            .values());
    return derived;
  }

  private static List<AccountEntry> entries(Transaction transaction, List<DerivedEntry> derived) {
    var store = new NoticeStore(transaction);
    List<AccountEntry> entries = new ArrayList<>(store.entries());
    derived.forEach(entry -> store.show(entry).ifPresent(entries::add));
    return entries;
  }

  /** Counts the documents with own changes that are withheld, and whose entries are hidden. */
  private static long countAcknowledged(Transaction transaction, List<DerivedEntry> derived) {
    var store = new NoticeStore(transaction);
    return derived.stream()
        .filter(entry -> entry.reason().severity() == Notice.Severity.WITHHELD)
        .filter(
            entry -> entry.reason() != Notice.RECEIVED_NOT_APPLIED && store.show(entry).isEmpty())
        .mapToLong(DerivedEntry::count)
        .sum();
  }

  /** Acknowledges entries and returns them, see {@link NoticeStore#acknowledge(String, String)}. */
  public List<AccountEntry> acknowledge(@Nullable String reason, @Nullable String collection) {
    return acknowledgeIf(NoticeStore.selecting(reason, collection));
  }

  /** Acknowledges the entries that still have one of some IDs, and returns them. */
  public List<AccountEntry> acknowledge(Set<String> ids) {
    return acknowledgeIf(entry -> ids.contains(entry.id()));
  }

  /** Acknowledges the selected entries, and returns them. */
  public synchronized List<AccountEntry> acknowledgeIf(Predicate<AccountEntry> isSelected) {
    List<DerivedEntry> derived;
    long seq;
    try (Transaction transaction = database.begin(true)) {
      Outbound outbound = outbound(transaction);
      derived = derive(outbound, outbound, isRevoked.getAsBoolean());
      seq = transaction.log().newestSeq();
    }
    return ConflictRetry.OWN.run(() -> {
      try (Transaction transaction = database.begin(false)) {
        List<AccountEntry> entries =
            new NoticeStore(transaction).acknowledge(isSelected, derived, seq);
        transaction.commit();
        return entries;
      }
    });
  }

  /** Returns the destinations that lack an overdue change. */
  public List<PeerId> peersBehind() {
    List<PeerId> behind = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      Outbound outbound = outbound(transaction);
      for (int i = 0; i < outbound.backlogs.size(); i++) {
        if (age(outbound.backlogs.get(i).size()).compareTo(ChangeAge.OVERDUE) > 0) {
          outbound.destinations.peers().get(i).ifPresent(behind::add);
        }
      }
    }
    return behind;
  }

  /** Returns the backlog of a peer that is to get the documents within some filters. */
  public Backlog backlog(
      Transaction transaction, @Nullable PeerId peer, Map<String, String> filters) {
    return Backlog.planned(transaction, peer, filters, compiler, scopes, examined);
  }

  /** Returns whether no change up to a log position is pending. */
  public boolean isPushed(long lastSeq) {
    return database.read(transaction -> outbound(transaction).isPushed(lastSeq));
  }

  @Override
  public Undelivered undelivered(Transaction snapshot, CollectionVersion collection) {
    return outbound(snapshot).undelivered(collection);
  }

  @Override
  public Undelivered unrelayed(Transaction snapshot, CollectionVersion collection, String peerId) {
    return outbound(snapshot).unrelayed(collection, peerId);
  }

  /**
   * Returns withheld commits that may have been sent by an earlier filter, or before a cut. For a
   * deleted document, they include the creation.
   */
  public synchronized List<Cid> possiblyDelivered(int max) {
    try (Transaction transaction = database.begin(true)) {
      List<WithheldRule> rules = outbound(transaction).rules();
      withheld.update(transaction, rules);
      return Stream.concat(
              withheld.uncertain(transaction), withheld.unsentCreations(rules).map(LogEntry::seq))
          .distinct()
          .sorted()
          .limit(max)
          .flatMap(seq -> transaction.log().entry(seq).map(LogEntry::cid).stream())
          .toList();
    }
  }

  /** Returns the deletions that need no delivery, because a hub lacks the documents' creations. */
  public synchronized List<Cid> needlessDeletions(Set<Cid> lacking) {
    try (Transaction transaction = database.begin(true)) {
      return withheld
          .unsentCreations(outbound(transaction).rules())
          .filter(creation -> lacking.contains(creation.cid()))
          .flatMap(creation -> Stream.ofNullable(creation.docId()))
          .flatMap(docId -> transaction.commits().compositeHeads(docId).orElse(List.of()).stream())
          .toList();
    }
  }

  /** Stores that a destination has, or does not need, some commits that count as withheld. */
  public synchronized void confirm(List<Cid> commits) {
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          for (Cid commit : commits) {
            LogEntry entry = transaction.commits().entry(commit).orElse(null);
            if (entry != null && entry.docId() != null) {
              String id = LoggedCollection.id(transaction, entry);
              DeliveryMarks.confirm(transaction.local(), id, entry.docId(), entry.seq());
            }
          }
        });
    withheld.invalidate();
  }

  /** Returns a test for the own heads that only an earlier filter has delivered. */
  public Predicate<LogEntry> deliveredEarlier(Transaction transaction) {
    Map<String, BiPredicate<DocId, Long>> rules = new HashMap<>();
    for (WithheldRule rule : outbound(transaction).rules()) {
      long ruleSeq =
          WithheldTally.decode(rule.marks.examination())
              .filter(tally -> tally.signature.equals(rule.signature()))
              .map(tally -> tally.ruleSeq)
              .orElse(Long.MAX_VALUE);
      rules.put(
          rule.collection.collectionId(), (docId, seq) -> rule.wasDelivered(docId, seq, ruleSeq));
    }
    return entry -> {
      DocId docId = entry.docId();
      BiPredicate<DocId, Long> wasDelivered =
          OwnCommits.isOwn(entry) ? rules.get(LoggedCollection.id(transaction, entry)) : null;
      return wasDelivered != null
          && docId != null
          && wasDelivered.test(docId, entry.seq())
          && transaction.commits().compositeHeads(docId).orElse(List.of()).contains(entry.cid());
    };
  }

  /** Stores that a destination lacks commits that it, or another one, had acknowledged. */
  public synchronized void revoke(List<Cid> commits) {
    Set<String> changed = new HashSet<>();
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          LocalState local = transaction.local();
          for (Cid commit : commits) {
            LogEntry entry = transaction.commits().entry(commit).orElse(null);
            if (entry != null && entry.docId() != null && OwnCommits.isOwn(entry)) {
              String id = LoggedCollection.id(transaction, entry);
              DeliveryMarks old = DeliveryMarks.read(local, id);
              DeliveryMarks next = old.before(entry.seq());
              boolean isConfirmed =
                  DeliveryMarks.confirmedSeq(local, id, entry.docId()) >= entry.seq();
              if (isConfirmed) {
                DeliveryMarks.confirm(local, id, entry.docId(), 0);
              }
              if (isConfirmed || !next.delivered().equals(old.delivered())) {
                next.write(local, id);
                changed.add(id);
              }
            }
          }
        });
    changed.forEach(withheld::forget);
  }

  /** Stores what a replicator has delivered. Call it before its filters or collections change. */
  public void noteDelivered(PeerId peer) {
    Map<String, PushProgress.Delivered> delivered = new HashMap<>();
    try (Transaction transaction = database.begin(true)) {
      if (!outbound(transaction).isSufficient(peer)) {
        return; // another peer may lack these commits
      }
      var progress = new PushProgress(transaction, peer);
      for (String id : progress.filters().keySet()) {
        progress.delivered(id).ifPresent(mark -> delivered.put(id, mark));
      }
    }
    Map<String, UnaryOperator<DeliveryMarks>> changes = new HashMap<>();
    delivered.forEach(
        (id, mark) -> changes.put(id, old -> old.withDelivered(mark.filter(), mark.seq())));
    store(changes);
  }

  /** Stores the progress, so that a start need not read the log again. Call it periodically. */
  public synchronized void checkpoint() {
    Map<String, UnaryOperator<DeliveryMarks>> changes = new HashMap<>();
    try (Transaction transaction = database.begin(true)) {
      Outbound outbound = outbound(transaction);
      List<WithheldRule> rules = outbound.rules();
      withheld.nextRound(rules);
      withheld.update(transaction, rules);
      for (CollectionVersion collection : transaction.catalog().active()) {
        String id = collection.collectionId();
        OptionalLong confirmed = outbound.confirmedSeq(id);
        WithheldTally tally = withheld.find(id).orElse(null);
        if (tally != null) {
          long seq = confirmed.orElse(Long.MAX_VALUE);
          long complete = Math.min(seq, tally.clearSeq(reason -> true));
          long settled = Math.min(seq, tally.clearSeq(outbound::isFault));
          Bytes examination = tally.encode();
          changes.put(
              id,
              old ->
                  new DeliveryMarks(old.delivered(), settled, examination)
                      .withDelivered(DeliveryMarks.UNFILTERED, complete));
        } else if (confirmed.isPresent()) {
          long seq = confirmed.getAsLong();
          long complete = outbound.backlogs.stream().anyMatch(it -> it.isFiltered(id)) ? 0 : seq;
          changes.put(
              id,
              old ->
                  new DeliveryMarks(old.delivered(), seq, Bytes.EMPTY)
                      .withDelivered(DeliveryMarks.UNFILTERED, complete));
        }
      }
    }
    try {
      store(changes);
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.STORAGE_FULL) { // the older progress stays valid
        throw failure;
      }
    }
  }

  /** Stores the progress, by which the database tells undelivered writes from now on. */
  public void close() {
    database.useDeliveryProgress(null);
    try {
      checkpoint();
    } catch (DefraException failure) {
      LOG.atWarn()
          .addKeyValue("Error", failure.getMessage())
          .log("Storing the progress of deliveries failed");
    }
  }

  private void store(Map<String, UnaryOperator<DeliveryMarks>> changes) {
    if (changes.isEmpty()) {
      return;
    }
    ConflictRetry.OWN.commit(
        database,
        transaction ->
            changes.forEach((id, change) -> {
              DeliveryMarks old = DeliveryMarks.read(transaction.local(), id);
              DeliveryMarks next = change.apply(old);
              if (!next.equals(old)) {
                next.write(transaction.local(), id);
                next.removeCovered(transaction.local(), id);
              }
            }));
  }
}
