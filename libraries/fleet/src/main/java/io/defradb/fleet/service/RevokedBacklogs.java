package io.defradb.fleet.service;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.NewestCommit;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.PendingDocuments;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.ReportMark;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps in this hub's account what the last reports of revoked members had as undelivered. Its
 * methods use the store.
 */
record RevokedBacklogs(FleetMember member, FleetState state) {
  /** The newest write of a device can overtake a larger backlog, so its arrival proves nothing. */
  private static final int IN_FLIGHT_MAX = 100;

  /**
   * Returns the write that records as lost what a member's last report has as undelivered. A young
   * backlog counts only for an offline device, because a connected member is delivering it.
   */
  Consumer<NoticeStore> lossOf(Member revoked) {
    MemberReport report = member.membership.report(state, revoked.peer()).orElse(null);
    if (report == null) {
      return account -> {};
    }
    boolean hasBacklog =
        Reporter.isStalled(report)
            || (!state.isHub(revoked.peer())
                && member.membership.presences(state, revoked.peer()).isEmpty());
    List<NewestCommit> arrived = arrived(report);
    Predicate<PendingDocuments> isGone = goneBacklogs(revoked, report, arrived);
    List<PendingDocuments> backlog = hasBacklog ? backlog(revoked, report) : List.of();
    long total = hasBacklog ? report.backlog() : 0;
    return store -> recordLoss(report.account(), backlog, total, isGone, arrived, store);
  }

  /**
   * Returns the reported commits that this hub has. A member also calls a write withheld if its
   * flow has ended before the acknowledgement of its push arrived.
   */
  private List<NewestCommit> arrived(MemberReport report) {
    ReportMark mark = report.account().mark();
    if (mark == null) {
      return List.of();
    }
    List<NewestCommit> absent = RestoredAccount.absent(mark, member.links.database());
    return mark.commits().stream().filter(it -> !absent.contains(it)).toList();
  }

  /**
   * Returns the parts of a reported backlog. The sample of a part is the document of the newest own
   * write if that write decides on the loss, because other members can deliver the other documents.
   */
  private List<PendingDocuments> backlog(Member revoked, MemberReport report) {
    MemberAccount account = report.account();
    Map<String, DocId> newest = new HashMap<>();
    Optional.ofNullable(account.mark()).stream()
        .flatMap(mark -> mark.commits().stream())
        .filter(it -> it.reason().equals(NewestCommit.PENDING))
        .forEach(it -> newest.put(it.collection(), it.docId()));
    return account.pending().stream()
        .map(part ->
            isLarge(revoked, part)
                ? part
                : new PendingDocuments(
                    part.collection(),
                    part.count(),
                    newest.getOrDefault(part.collection(), part.sample())))
        .toList();
  }

  private boolean isLarge(Member revoked, PendingDocuments part) {
    return !state.isHub(revoked.peer()) && part.count() > IN_FLIGHT_MAX;
  }

  /**
   * Returns the test for the parts of a backlog that no other member sends. Only the member's own
   * writes count, unless this hub has received the newest of them since the report.
   */
  private Predicate<PendingDocuments> goneBacklogs(
      Member revoked, MemberReport report, List<NewestCommit> arrived) {
    ReportMark mark = report.account().mark();
    if (mark == null
        || (state.isHub(revoked.peer()) && !state.description().orElseThrow().peers().isEmpty())) {
      return part -> true;
    }
    Set<String> absent =
        mark.commits().stream()
            .filter(it -> it.reason().equals(NewestCommit.PENDING) && !arrived.contains(it))
            .map(NewestCommit::collection)
            .collect(Collectors.toSet());
    return part -> absent.contains(part.collection()) || isLarge(revoked, part);
  }

  private static void recordLoss(
      MemberAccount account,
      List<PendingDocuments> backlog,
      long total,
      Predicate<PendingDocuments> isGone,
      List<NewestCommit> arrived,
      NoticeStore store) {
    long unnamed = total;
    for (PendingDocuments part : backlog) {
      if (isGone.test(part)) {
        store.add(Notice.REVOKED_BACKLOG, part.collection(), part.count(), List.of(part.sample()));
      }
      unnamed -= part.count();
    }
    for (AccountEntry entry : account.entries()) {
      if (entry.state() == AccountEntry.State.WITHHELD) {
        List<DocId> kept =
            arrived.stream()
                .filter(it -> it.reason().equals(entry.reason()))
                .filter(it -> it.collection().equals(entry.collection()))
                .map(NewestCommit::docId)
                .toList();
        List<DocId> samples =
            entry.samples().stream().map(DocId::new).filter(it -> !kept.contains(it)).toList();
        store.add(Notice.REVOKED_BACKLOG, entry.collection(), entry.count() - kept.size(), samples);
        unnamed -= entry.isUnconfirmed() ? entry.count() : 0;
      }
    }
    unnamed = Math.max(0, unnamed) + account.acknowledgedWithheld();
    store.add(Notice.REVOKED_BACKLOG, "", unnamed, List.of());
  }

  /** Ends the losses of members whose backlogs have arrived since, through other members. */
  void endArrived() {
    Database database = member.links.database();
    if (!database.read(it -> new NoticeStore(it).isShown(Notice.REVOKED_BACKLOG))) {
      return;
    }
    List<PendingDocuments> arrived = new ArrayList<>();
    Set<String> lost = new HashSet<>();
    for (RegisteredDevice device : member.membership.registry().all()) {
      Member revoked = device.member();
      MemberReport report =
          state.isRevoked(revoked.peer())
              ? member.membership.report(state, revoked.peer()).orElse(null)
              : null;
      if (report != null) {
        Predicate<PendingDocuments> isGone = goneBacklogs(revoked, report, arrived(report));
        for (PendingDocuments part : backlog(revoked, report)) {
          if (isGone.test(part)) {
            lost.add(part.sample().text());
          } else {
            arrived.add(part);
          }
        }
        report.account().entries().forEach(entry -> lost.addAll(entry.samples()));
      }
    }
    member
        .membership
        .registry()
        .formerHubs(state)
        .flatMap(hub -> member.membership.report(state, hub).map(MemberReport::account).stream())
        .forEach(account -> arrived.addAll(returnedBacklogs(account)));
    arrived.removeIf(part -> lost.contains(part.sample().text()));
    if (database.read(
        it -> arrived.stream().anyMatch(part -> isShown(part, new NoticeStore(it))))) {
      ConflictRetry.OWN.commit(
          database, it -> arrived.forEach(part -> end(part, new NoticeStore(it))));
    }
  }

  /**
   * Returns the parts of a former hub's backlog whose own heads are all here. Its newest write
   * proves nothing, because each device returns only the documents of its flows.
   */
  private List<PendingDocuments> returnedBacklogs(MemberAccount account) {
    ReportMark mark = account.mark();
    if (mark == null || !state.description().orElseThrow().peers().isEmpty()) {
      return List.of();
    }
    try (Transaction transaction = member.links.database().begin(true)) {
      return mark.commits().stream()
          .filter(it -> it.reason().equals(NewestCommit.PENDING) && !it.ownHeads().isEmpty())
          .filter(it ->
              it.ownHeads().stream()
                  .allMatch(head -> transaction.commits().entry(head).isPresent()))
          .flatMap(it ->
              account.pending().stream()
                  .filter(part -> part.collection().equals(it.collection()))
                  .map(part -> new PendingDocuments(part.collection(), part.count(), it.docId())))
          .toList();
    }
  }

  private static boolean isShown(PendingDocuments part, NoticeStore store) {
    return store.isShown(Notice.REVOKED_BACKLOG, part.collection(), part.sample());
  }

  private static void end(PendingDocuments part, NoticeStore store) {
    if (isShown(part, store)) {
      List<DocId> others = new ArrayList<>(store.named(Notice.REVOKED_BACKLOG, part.collection()));
      others.remove(part.sample());
      long count = store.count(Notice.REVOKED_BACKLOG, part.collection()) - part.count();
      store.replace(
          Notice.REVOKED_BACKLOG, part.collection(), Math.max(others.size(), count), others);
    }
  }
}
