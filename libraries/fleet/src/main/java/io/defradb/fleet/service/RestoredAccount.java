package io.defradb.fleet.service;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.NewestCommit;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.PendingDocuments;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.ReportMark;
import io.defradb.fleet.peer.ReportMarks;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.state.FleetStore;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.job.account.Accounting;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Keeps the undelivered writes of a member's last report in its account when the member is restored
 * from an older copy. The member marks such reports with a number, and says its last number in each
 * hello. A hub that has a higher number returns the report, and the member records what it no
 * longer has as lost. Thread-safe; its methods use the store.
 */
final class RestoredAccount implements ReportMarks {
  private final FleetStore store;
  private final Accounting accounting;
  private volatile long number;

  /** The lost commits that each stand for one document. Another member may return them. */
  private List<Cid> missing = List.of();

  /** Loads the number of the last marked report. */
  RestoredAccount(FleetStore store, Accounting accounting) {
    this.store = store;
    this.accounting = accounting;
    for (Fields mark : store.list(FleetStore.Table.MARK)) {
      number = mark.number("n");
      missing = mark.list("i", String.class).stream().map(Cid::fromText).toList();
    }
  }

  @Override
  public long number() {
    return number;
  }

  /** Returns a report as it is to be sent. */
  synchronized MemberReport mark(MemberReport report) {
    MemberAccount account = report.account();
    if (!account.hasUndelivered() && account.pending().isEmpty()) {
      return report;
    }
    List<NewestCommit> commits = accounting.newestUndelivered();
    long next = number + 1;
    // This also syncs the commits, so a power cut cannot take them. The hub must learn of a full
    // disk.
    if (store.writeUnlessFull(toChanges(next))) {
      number = next;
    }
    return report.with(
        report.problems(), report.notes(), account.with(new ReportMark(number, commits)));
  }

  private List<FleetStore.Change> toChanges(long next) {
    Fields mark =
        new Fields().put("n", next).put("i", missing.stream().map(Cid::toString).toList());
    return List.of(new FleetStore.Change(FleetStore.Table.MARK, Bytes.EMPTY, mark));
  }

  @Override
  public synchronized void recordLosses(MemberAccount last) {
    ReportMark mark = last.mark();
    if (mark == null || mark.number() <= number) { // another hub has returned it, too
      return;
    }
    Account now = accounting.read();
    List<NewestCommit> lost = absent(mark, store.database());
    ConflictRetry.OWN.commit(
        store.database(),
        transaction -> {
          last.entries().stream()
              .filter(entry -> entry.state() == AccountEntry.State.LOST)
              .forEach(entry -> keep(entry, now, new NoticeStore(transaction)));
          lost.forEach(commit -> recordLoss(commit, last, now, transaction));
        });
    missing =
        store
            .database()
            .read(it -> lost.stream().flatMap(commit -> traceable(commit, lost, it)).toList());
    store.write(toChanges(mark.number()));
    number = mark.number();
  }

  /**
   * Returns the lost commits of a backlog if all are known. Any other loss stays, because the
   * member that returns the newest commit may lack the other documents.
   */
  private static Stream<Cid> traceable(
      NewestCommit commit, List<NewestCommit> lost, Transaction transaction) {
    if (!commit.ownHeads().isEmpty()) {
      return absentHeads(commit, transaction);
    }
    boolean isOnlyLoss =
        commit.reason().equals(NewestCommit.PENDING)
            && new NoticeStore(transaction).count(Notice.RESTORED_BACKLOG, commit.collection()) == 1
            && lost.stream().filter(it -> it.collection().equals(commit.collection())).count() == 1;
    return isOnlyLoss ? Stream.of(commit.cid()) : Stream.empty();
  }

  private static Stream<Cid> absentHeads(NewestCommit commit, Transaction transaction) {
    return commit.ownHeads().stream().filter(it -> transaction.commits().entry(it).isEmpty());
  }

  /** Ends the losses of the documents whose commits have returned. */
  synchronized void subtractReturned() {
    if (missing.isEmpty()) {
      return;
    }
    List<Cid> settled =
        store.database().read(it -> missing.stream().filter(cid -> isSettled(cid, it)).toList());
    if (!settled.isEmpty()) {
      ConflictRetry.OWN.commit(
          store.database(),
          it ->
              settled.forEach(
                  cid -> it.commits().entry(cid).ifPresent(entry -> subtract(entry, it))));
      missing = missing.stream().filter(cid -> !settled.contains(cid)).toList();
      store.writeUnlessFull(toChanges(number));
    }
  }

  private static boolean isSettled(Cid commit, Transaction transaction) {
    return transaction.commits().entry(commit).isPresent()
        || !new NoticeStore(transaction).isShown(Notice.RESTORED_BACKLOG);
  }

  private static void subtract(LogEntry returned, Transaction transaction) {
    DocId docId = Objects.requireNonNull(returned.docId());
    var account = new NoticeStore(transaction);
    transaction
        .catalog()
        .activeById(LoggedCollection.id(transaction, returned))
        .map(CollectionVersion::name)
        .ifPresent(name -> account.subtract(Notice.RESTORED_BACKLOG, name, List.of(docId)));
  }

  /** Adds the documents of a lost entry that the restored entry lacks. */
  private static void keep(AccountEntry entry, Account now, NoticeStore account) {
    Notice reason = Notice.ofAccount(entry.reason()).orElse(Notice.RESTORED_BACKLOG);
    List<DocId> named = account.named(reason, entry.collection());
    List<DocId> docIds =
        entry.samples().stream().map(DocId::new).filter(it -> !named.contains(it)).toList();
    long kept = count(now.entries(), now.pendingByCollection(), entry.reason(), entry.collection());
    account.add(reason, entry.collection(), Math.max(entry.count() - kept, docIds.size()), docIds);
  }

  /**
   * Records the writes up to a lost commit, without as many documents as are still withheld. A
   * backlog whose own heads are unknown counts in full, because the present backlog can consist of
   * other writes.
   */
  private static void recordLoss(
      NewestCommit commit, MemberAccount last, Account now, Transaction transaction) {
    String collection = commit.collection();
    long reported = count(last.entries(), last.pending(), commit.reason(), collection);
    if (reported == 0) { // the entry is acknowledged
      return;
    }
    Stream<DocId> gone =
        matching(last.entries(), commit.reason(), collection)
            .flatMap(entry -> entry.samples().stream())
            .map(DocId::new)
            .filter(
                docId -> transaction.commits().compositeHeads(docId).orElse(List.of()).isEmpty());
    List<DocId> docIds = Stream.concat(Stream.of(commit.docId()), gone).distinct().toList();
    long kept = count(now.entries(), List.of(), commit.reason(), collection);
    long lost =
        commit.ownHeads().isEmpty() ? reported - kept : absentHeads(commit, transaction).count();
    new NoticeStore(transaction)
        .add(Notice.RESTORED_BACKLOG, collection, Math.max(lost, docIds.size()), docIds);
  }

  private static long count(
      List<AccountEntry> entries,
      List<PendingDocuments> pending,
      String reason,
      String collection) {
    return reason.equals(NewestCommit.PENDING)
        ? pending.stream()
            .filter(part -> part.collection().equals(collection))
            .mapToLong(PendingDocuments::count)
            .sum()
        : matching(entries, reason, collection).mapToLong(AccountEntry::count).sum();
  }

  private static Stream<AccountEntry> matching(
      List<AccountEntry> entries, String reason, String collection) {
    return entries.stream()
        .filter(entry -> entry.reason().equals(reason) && entry.collection().equals(collection));
  }

  /** Returns the commits that this node has never applied, as far as its markers show. */
  static List<NewestCommit> absent(ReportMark mark, Database database) {
    try (Transaction transaction = database.begin(true)) {
      return mark.commits().stream().filter(commit -> !isApplied(commit, transaction)).toList();
    }
  }

  private static boolean isApplied(NewestCommit commit, Transaction transaction) {
    transaction
        .catalog()
        .activeByName(commit.collection())
        .ifPresent(it -> transaction.merger().select(it.collectionId(), commit.docId()));
    return transaction.merger().isApplied(commit.cid());
  }
}
